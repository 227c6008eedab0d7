package io.fci.guard.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnitPlannerTest {
    @TempDir
    Path root;
    private List<String> claimed = List.of("job.timer");

    @BeforeEach
    void describeTheMachine() throws IOException {
        write("proc/meminfo", "MemTotal: 8388608 kB");
        write("proc/sys/kernel/pid_max", "4194304");
        write("proc/sys/kernel/threads-max", "10000");
    }

    private void write(String path, String lines) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), lines.replace(';', '\n') + "\n");
    }

    private void unit(String name, String lines) throws IOException {
        write("etc/systemd/system/" + name, lines);
    }

    private String plan(String unit, String prefix) throws IOException {
        return new UnitPlanner(root, claimed).plan(unit).stream().filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length())).collect(Collectors.joining(";"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            MemoryMax=1G | MemoryMax=2G | MemoryMax=infinity | MemoryMax=1G | ''
            MemoryMax=1G | MemoryMax=10% | '' | MemoryMax=10% | ''
            MemoryMax=1G | '' | MemoryLimit=512M | '' | ''
            MemoryHigh=4G | '' | MemoryLimit=100M | MemoryMax=100M;MemoryHigh=4G | ''
            MemoryLimit=1G | MemoryMax=2G | '' | MemoryMax=1G | ''
            MemoryMax=much | CPUWeight=5 | '' | '' | CPUWeight= of a-b.slice;MemoryMax= of a.slice
            CPUQuota=20%;CPUQuota= | CPUQuota=150% | CPUQuota=200% | CPUQuota=150% | ''
            TasksMax=2000 | CPUAccounting=yes | '' | '' | ''
            TasksMax=2000 | '' | TasksMax=infinity | TasksMax=2000 | ''
            AllowedCPUs=0-3 | AllowedCPUs=7 | AllowedCPUs=2-5 | AllowedCPUs=;AllowedCPUs=2,3 | ''
            IPAddressDeny=any | IPAddressAllow=::1 | '' | IPAddressAllow=::1;IPAddressDeny=any | ''
            IOReadIOPSMax=/a 1K;IOReadIOPSMax=/b 1K | '' | IOReadIOPSMax=/a 900 | IOReadIOPSMax=/b 1K | ''
            DevicePolicy=strict | '' | PrivateDevices=no | DevicePolicy=strict | ''
            SocketBindAllow=80 | '' | SocketBindDeny=any | '' | SocketBindAllow= of a.slice
            """)
    void theLevelsCombineAsUnderSystemd(String outer, String inner, String own, String settings, String lost)
            throws IOException {
        unit("a.slice", "[Slice];" + outer);
        unit("a-b.slice", "[Slice];" + inner);
        unit("web.service", "[Service];Slice=a-b.slice;" + own);
        write("run/systemd/system/web.service.d/zzz-fci.conf", "[Service];Slice=fci-web.1.slice;MemoryMax=1");
        assertThat(plan("web.service", "setting web.service ")).isEqualTo(settings);
        assertThat(plan("web.service", "lost web.service ")).isEqualTo(lost);
    }

    @Test
    void anInstanceGetsTheDropInsOfItsImplicitSlices() throws IOException {
        unit("my-db@.service", "[Service]");
        unit("system-my\\x2ddb.slice", "[Slice];CPUQuota=5%");
        unit("system-.slice.d/all.conf", "[Slice];MemoryHigh=1G");
        write("run/systemd/system.control/system.slice.d/50-TasksMax.conf", "[Slice];TasksMax=9000");
        write("etc/systemd/system.conf.d/tasks.conf", "[Manager];DefaultTasksMax=infinity");
        assertThat(plan("my-db@a.service", "setting my-db@a.service "))
                .isEqualTo("CPUQuota=5%;MemoryHigh=1G;TasksMax=9000");
    }

    private void jobWithSteps() throws IOException {
        unit("job.timer", "[Timer]");
        unit("upload.timer", "[Timer]");
        unit("job.service", "[Unit];OnSuccess=upload.service mail@%N.service gone.service;OnFailure=mail@bad.service");
        unit("upload.service", "[Unit];OnSuccess=prune.service");
        unit("prune.service", "[Unit];Requires=vpn.service;Wants=network-online.target");
        unit("mail@.service", "[Service]");
        unit("vpn.service", "[Service]");
    }

    @Test
    void aJobContainsItsStepsAndNamesTheOtherServices() throws IOException {
        jobWithSteps();
        assertThat(plan("job.timer", "service "))
                .isEqualTo("job.service;mail@job.service;upload.service;prune.service");
        assertThat(plan("job.timer", "outside ")).isEqualTo("mail@bad.service OnFailure=;vpn.service Requires=");
        assertThat(plan("job.service", "service ")).isEqualTo("job.service");
    }

    @ParameterizedTest
    @CsvSource({"other.service, [Unit];OnSuccess=upload.service", "other.target, [Unit];Wants=upload.timer",
            "vpn.service.d/more.conf, [Unit];Wants=upload.service", "each@.service, [Unit];OnFailure=upload.service",
            "upload.service.d/stay.conf, [Service];RemainAfterExit=yes"})
    void aStepThatOthersUseStaysOutsideWithAllThatFollowIt(String file, String lines) throws IOException {
        jobWithSteps();
        unit(file, lines);
        assertThat(plan("job.timer", "service ")).isEqualTo("job.service;mail@job.service");
        assertThat(plan("job.timer", "outside ")).contains("upload.service OnSuccess=");
    }

    @ParameterizedTest
    @ValueSource(strings = {"upload.service", "upload.timer"})
    void aResourceIsNoStep(String resource) throws IOException {
        jobWithSteps();
        claimed = List.of("job.timer", resource);
        assertThat(plan("job.timer", "service ")).isEqualTo("job.service;mail@job.service");
    }

    @Test
    void theDropInsOfAnAliasCount() throws IOException {
        unit("mariadb.service", "[Service]");
        Files.createSymbolicLink(root.resolve("etc/systemd/system/mysql.service"), Path.of("mariadb.service"));
        unit("mysql.service.d/own.conf", "[Service];Slice=closed.slice");
        unit("closed.slice", "[Slice];IPAddressDeny=any");
        assertThat(plan("mariadb.service", "setting mariadb.service ")).isEqualTo("IPAddressDeny=any");
    }
}
