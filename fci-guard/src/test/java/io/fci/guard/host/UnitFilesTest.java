package io.fci.guard.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With the files that `systemctl` makes.
class UnitFilesTest {
    private static final String PAGE = "page.service";

    @TempDir
    Path root;

    private Path packaged;
    private Path configured;

    @BeforeEach
    void directories() throws IOException {
        packaged = Files.createDirectories(root.resolve("usr/lib/systemd/system"));
        configured = Files.createDirectories(root.resolve("etc/systemd/system"));
    }

    /// Empty: nothing.
    private String lack(String unit) throws IOException {
        try {
            new UnitFiles(root).require(unit);
            return "";
        } catch (RefusedException e) {
            return e.answer().facts().get(RefusedException.LACKS);
        }
    }

    @Test
    void aUnitHasToBeThere() throws IOException {
        assertThat(lack(PAGE)).isEqualTo("has no unit page.service");
        Files.writeString(packaged.resolve(PAGE), "[Service]");
        assertThat(lack(PAGE)).isEmpty();
        // The template is no unit itself.
        Files.writeString(packaged.resolve("base@.service"), "[Service]");
        assertThat(lack("base@15-main.service")).isEmpty();
        assertThat(lack("base.service")).isEqualTo("has no unit base.service");
    }

    @Test
    void aMaskedOneCannotBeStarted() throws IOException {
        Files.writeString(packaged.resolve(PAGE), "[Service]");
        var mask = Files.createSymbolicLink(configured.resolve(PAGE), Path.of("/dev/null"));
        assertThat(lack(PAGE)).startsWith("has page.service masked").endsWith("systemctl unmask page.service");
        Files.delete(mask);
        assertThat(lack(PAGE)).isEmpty();
    }

    @Test
    void aTriggerIsCheckedWithItsService() throws IOException {
        Files.writeString(packaged.resolve("job.timer"), "[Timer]");
        Files.writeString(packaged.resolve("inbox@.path"), "[Path]\nUnit=job.service");
        assertThat(lack("job.timer")).isEqualTo("has no unit job.service");
        var job = Files.writeString(packaged.resolve("job.service"), "[Service]\nType=oneshot");
        assertThat(lack("job.timer")).isEmpty();
        assertThat(lack("job.service")).endsWith("name its timer: job.timer");
        assertThat(new UnitFiles(root).service("inbox@a.path")).isEqualTo("job.service");

        want("etc/systemd/system/paths.target.wants", packaged.resolve("inbox@.path"), "inbox@a.path");
        assertThat(lack("job.timer")).startsWith("has inbox@a.path enabled, which would start job.service");
        Files.delete(configured.resolve("paths.target.wants/inbox@a.path"));
        want("etc/systemd/system/multi-user.target.wants", job, "job.service");
        assertThat(lack("job.timer")).startsWith("has job.service enabled");
    }

    @Test
    void aTriggerMustStartOneService() throws IOException {
        Files.writeString(packaged.resolve("echo.socket"), "[Socket]\nAccept=yes");
        Files.writeString(packaged.resolve("all.timer"), "[Timer]\nUnit=jobs.target");
        assertThat(lack("echo.socket")).contains("Accept=yes");
        assertThat(lack("all.timer")).contains("starts jobs.target and not a service");
    }

    private void want(String directory, Path file, String name) throws IOException {
        Files.createSymbolicLink(Files.createDirectories(root.resolve(directory)).resolve(name), file);
    }

    @Test
    void aGeneratedLinkNamesItsSource() throws IOException {
        var unit = "postgresql@15-my-db.service";
        want("run/systemd/generator/postgresql.service.wants",
                Files.writeString(packaged.resolve("postgresql@.service"), "[Service]"), unit);
        assertThat(lack(unit)).contains("echo manual > /etc/postgresql/15/my-db/start.conf; systemctl daemon-reload");
        assertThat(lack("postgresql@15-main.service")).isEmpty();

        want("run/systemd/generator/default.target.wants",
                Files.writeString(packaged.resolve(PAGE), "[Unit]\nSourcePath=/etc/page.container"), PAGE);
        assertThat(lack(PAGE)).contains("generator", "/etc/page.container");
    }

    @Test
    void aGeneratedInstanceStartsAtBootOnlyIfItsParentIsEnabled() throws IOException {
        var unit = "postfix@-.service";
        var parent = Files.writeString(packaged.resolve("postfix.service"), "[Service]\nType=oneshot");
        want("run/systemd/generator/postfix.service.wants",
                Files.writeString(packaged.resolve("postfix@.service"), "[Service]"), unit);
        assertThat(lack("postfix.service")).endsWith("name an instance: " + unit);
        assertThat(lack(unit)).isEmpty();

        want("etc/systemd/system/multi-user.target.wants", parent, "postfix.service");
        assertThat(lack(unit)).endsWith("systemctl disable --now postfix.service");
    }

    @Test
    void anAliasIsJudgedByItsTarget() throws IOException {
        var file = Files.writeString(packaged.resolve("mariadb@.service"), "[Service]");
        Files.createSymbolicLink(packaged.resolve("mysql@.service"), file.getFileName());
        assertThat(lack("mysql@a\\x2db.service")).isEmpty();
        want("run/systemd/system/multi-user.target.wants", file, "mariadb@a\\x2db.service");
        assertThat(lack("mysql@a\\x2db.service")).endsWith("disable --now --runtime mariadb@a\\x2db.service");
    }

    @Test
    void anEnabledTriggerIsFoundUnderAnyName() throws IOException {
        Files.writeString(packaged.resolve(PAGE), "[Service]");
        var socket = Files.writeString(packaged.resolve("page.socket"), "[Socket]");
        assertThat(lack(PAGE)).isEmpty();
        want("etc/systemd/system/sockets.target.wants", socket, "page.socket");
        assertThat(lack(PAGE)).endsWith("systemctl disable --now page.socket");
        for (var harmless : List.of("[Socket]\nAccept=true", "[Socket]\nService=other.service", "")) {
            Files.writeString(socket, harmless);
            assertThat(lack(PAGE)).as(harmless).isEmpty();
        }
        want("etc/systemd/system/timers.target.wants",
                Files.writeString(packaged.resolve("nightly.timer"), "[Timer]\nUnit = page.service"), "nightly.timer");
        assertThat(lack(PAGE)).endsWith("systemctl disable --now nightly.timer");
    }

    @Test
    void theWrapperOfAnInitScriptIsRefusedWithAMonitoredAlternative() throws IOException {
        Files.writeString(packaged.resolve(PAGE),
                "[Unit]\nSourcePath=/etc/init.d/page\n[Service]\nRemainAfterExit=yes");
        assertThat(lack(PAGE)).contains("'/etc/init.d/page start'", "SYSTEMCTL_SKIP_REDIRECT=1");
    }

    @Test
    void aUnitWithoutALastingProcessIsRefusedUnlessADropInChangesThat() throws IOException {
        Files.writeString(packaged.resolve(PAGE), "[Service]\nRemainAfterExit=on");
        assertThat(lack(PAGE)).endsWith("remain_after_exit");
        Files.writeString(packaged.resolve("page@.service"), "[Service]");
        assertThat(lack(PAGE)).endsWith("page@INSTANCE.service");
        Files.writeString(Files.createDirectory(configured.resolve(PAGE + ".d")).resolve("override.conf"),
                "[Service]\nRemainAfterExit=no\n#Type=oneshot\nEnvironment=A=1 \\\n Type=oneshot");
        assertThat(lack(PAGE)).isEmpty();
    }

    @Test
    void anEnabledOneIsStartedByOthers() throws IOException {
        var file = Files.writeString(packaged.resolve(PAGE), "[Service]");
        var wanted = Files.createDirectories(configured.resolve("multi-user.target.wants"));
        Files.createSymbolicLink(wanted.resolve("other.service"), file);
        assertThat(lack(PAGE)).isEmpty();
        Files.createSymbolicLink(wanted.resolve(PAGE), file);
        assertThat(lack(PAGE)).startsWith("has page.service enabled").endsWith("systemctl disable --now page.service");
    }
}
