package io.fci.acceptance;

import static io.fci.acceptance.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.Plan.Setup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An existing cluster gets users and turns roles on, through the `fci` command.
@Tag("long")
class AccessIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /// Shows the node's file as /etc/fci/node.yaml to one command, which has no other settings.
    private static final String ON_NODE = "mount -t overlay -o \"lowerdir=$1:/etc\" overlay /etc && shift"
            + " && exec env -u FCI_TLS_DIR -u FCI_ENDPOINTS \"$@\"";

    @AutoClose
    private Lab lab;

    @BeforeEach
    void up() {
        lab = Lab.up(Plan.PATIENT.withSetup(Setup.FILES_WITH_TLS));
    }

    @Test
    void usersAreLimitedToTheirRolesAndRootOnANodeIsNeverLockedOut() throws IOException {
        var etc = Files.createDirectories(lab.file("etc/fci"));
        Files.copy(lab.nodeFile("n1"), etc.resolve("node.yaml"));
        lab.fci("create", "web", "--process", "/bin/sleep 1000", "--env", "URL=hunter2", "--preferred", "n1").orFail();

        addIsSafeToRepeat();
        as("olga", "move", "web", "n2").orFail();
        assertThat(as("olga", "status", "-o", "json").orFail().out()).contains("(redacted)").doesNotContain("hunter2");
        // If an attempt times out, a denial of the retry does not settle it, and the outcome is unknown.
        denied(eventually("a definite answer", LIMIT, () -> as("olga", "delete", "web"), seen -> seen.code() != 6),
                "'olga' has role OPERATOR, but DeleteGroup needs role ADMIN");

        assertThat(lab.fci("roles", "on").err()).contains("would lock you out", "--force");
        lab.fci("roles", "on", "--force").orFail();
        denied(lab.fci("status"), "--certificate FILE");
        asRoot("user", "add", "app", "--role", "resolver", "--out", lab.file("app").toString()).orFail();
        assertThat(lab.onClient(Args.java(ResolverProgram.class,
                lab.plan.address("n1") + ":7400," + lab.plan.address("n2") + ":7400",
                lab.file("app").toString(), "web", "n2")).orFail().out()).contains("nodes/n2 true");

        asRoot("user", "revoke", "olga").orFail();
        denied(as("olga", "status"), "was revoked");
        assertThat(asRoot("user", "list").orFail().out()).contains("Roles are on")
                .containsPattern("olga +OPERATOR +revoked .* client ").containsPattern("app +RESOLVER +active .* n1 ");

        anExpiryIsAnnounced();
        authorsAndTheAuditLogSurviveTheLossOfANode();
        if (Boolean.getBoolean("fci.full")) {
            onlyRootSeesANodeThatStartsWithoutQuorum(etc);
        }
    }

    private void anExpiryIsAnnounced() {
        asRoot("user", "add", "guest", "--role", "admin", "--expires", "1h", "--out", lab.file("guest").toString())
                .orFail();
        var status = eventually("the check passes", LIMIT, () -> as("guest", "status", "--check"),
                seen -> seen.code() == 0);
        assertThat(status.out()).startsWith("OK").contains("user guest expires in");
    }

    private void authorsAndTheAuditLogSurviveTheLossOfANode() {
        var n3 = lab.plan.address("n3") + ":7400";
        as("guest", "get", "group", "web", "-o", "json", "-e", n3).orFail();
        as("guest", "backup", lab.file("guest/backup").toString(), "-e", n3).orFail();
        as("guest", "delete", "web", "--force", "-e", n3).orFail();
        denied(as("olga", "status", "-e", n3), "was revoked");
        for (var host : List.of("n1", "n2")) {
            awaitAudited(host, "changes.log", "\"CHANGE\",\"author\":\"guest\",\"action\":\"DeleteGroup\"");
            awaitAudited(host, "access.log", "\"SECRET_READ\",\"author\":\"guest\".*\"node\":\"n3\"");
            awaitAudited(host, "access.log", "\"BACKUP\",\"author\":\"guest\".*\"node\":\"n3\"");
            awaitAudited(host, "refusals.log", "\"REFUSAL\",\"author\":\"olga\".*\"node\":\"n3\"");
        }

        lab.kill("n3");
        var history = eventually("the others answer", LIMIT, () -> as("guest", "history", "--author", "guest"),
                seen -> seen.code() == 0);
        assertThat(history.out()).contains("a backup was taken from n3 [guest]").containsPattern("deleted \\[guest]")
                .doesNotContain("[olga]");

        // The node replays its Raft log, and catches up with a change that it has missed.
        eventually("the others decide", LIMIT, () -> asRoot("user", "revoke", "guest"), seen -> seen.code() == 0);
        lab.tryToStart("n3");
        awaitAudited("n3", "changes.log", "\"revoke guest\"");
        assertThat(audited("n3", "changes.log")).containsOnlyOnce("DeleteGroup").doesNotContain("hunter2");
    }

    private static void awaitAudited(String node, String file, String regex) {
        eventually(file + " of " + node + " has " + regex, LIMIT, () -> audited(node, file),
                Pattern.compile(regex).asPredicate());
    }

    private static String audited(String node, String file) {
        var path = Lab.data(node).resolve("audit").resolve(file);
        return Files.exists(path) ? TextFiles.read(path) : "";
    }

    private void addIsSafeToRepeat() throws IOException {
        var out = lab.file("olga");
        lab.fci("user", "add", "olga", "--role", "viewer", "--out", out.toString()).orFail();
        var key = Files.readString(out.resolve("client.key"));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(out.resolve("client.key"))))
                .isEqualTo("rw-------");
        // As after an interruption.
        Files.delete(out.resolve("client.pem"));
        lab.fci("user", "add", "olga", "--role", "operator", "--expires", "90d", "--out", out.toString()).orFail();
        assertThat(out.resolve("client.key")).hasContent(key);
    }

    private void onlyRootSeesANodeThatStartsWithoutQuorum(Path etc) throws IOException {
        Files.createSymbolicLink(etc.resolve("client"), Lab.credentials());
        asRoot("roles", "off", "--as-node").orFail();
        lab.kill("n3");
        lab.kill("n2");
        lab.kill("n1");
        lab.tryToStart("n1");
        eventually("root reads the node's own state", LIMIT, () -> asRoot("status"), seen -> seen.code() == 6
                && !seen.out().isEmpty());
        assertThat(lab.fci("status", "--local").err()).contains("--as-node");
    }

    private static void denied(Answer answer, String why) {
        assertThat(answer.code()).as(answer.err()).isEqualTo(7);
        assertThat(answer.err()).contains(why);
    }

    private Answer as(String user, String... arguments) {
        return lab.fci(Stream.concat(Stream.of(arguments), Stream.of("--tls-dir", lab.file(user).toString()))
                .toArray(String[]::new));
    }

    private Answer asRoot(String... arguments) {
        return Answer.of(lab.onNode("n1", Args.concat(List.of("unshare", "--mount", "sh", "-c", ON_NODE, "sh",
                lab.file("etc").toString(), Lab.program("fci").toString()), arguments)));
    }
}
