package io.fci.acceptance;

import static io.fci.acceptance.Eventually.eventuallyContains;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/// What users type and store arrives intact at real daemons, which run without a locale.
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UserInputIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String TEXT = "grün§東京😀";

    @AutoClose
    private final Lab lab = Lab.up(Plan.DEFAULT.withProfile("safe"));

    @Test
    void textSurvivesArgumentsPathsBackupsAndLogsInAnyLocale() {
        shell("""
                mkdir TEXT; cd TEXT
                cp /bin/sh .
                # A longer value of an environment file would be masked.
                echo B=ü東 > variables
                echo 'echo "$1 $2 $A $B ${PWD##*/}"; exec sleep 1000' > serve
                fci create text --offline --dir "$PWD" --env A=TEXT --environment-file "$PWD/variables" \\
                    --process "$PWD/sh serve TEXT 3.10"
                LC_ALL=POSIX fci get groups text -o json > TEXT.json
                fci delete text
                LANG=xx_XX.UTF-8 fci create -f TEXT.json
                fci online text
                """.replace("TEXT", TEXT)).orFail();

        var logs = script("LANG=xx_XX fci logs text -o name");
        assertThat(Eventually.eventually("output", LIMIT, () -> lab.onClient(logs).orFail().out(), s -> !s.isEmpty()))
                .startsWith("TEXT 3.10 TEXT ü東 TEXT\n".replace("TEXT", TEXT));

        var latin1 = shell("fci create bad --offline --description \"$(printf 'gr\\374n')\"");
        assertThat(latin1.code()).isEqualTo(2);
        assertThat(latin1.err()).contains("argument 5 is not valid UTF-8");
    }

    @Test
    void aServiceWithoutANameHasItsAddressFromStartToStop() {
        var address = lab.plan.host(50);
        var seen = lab.file("seen");
        var service = lab.write("service", """
                check() { [[ $(< /proc/net/fib_trie) = *%s* ]] && echo "$1" >> %s; }
                trap 'sleep 0.5; check stop; exit' TERM
                check start
                while :; do sleep 0.1; done
                """.formatted(address, seen));
        lab.fci("create", "web", "--ip", address + "/24", "--process", "/bin/bash " + service, "--check",
                "exec:/usr/bin/test -e " + seen).orFail();
        lab.fci("offline", "web").orFail();

        assertThat(TextFiles.lines(seen)).containsExactly("start", "stop");
    }

    @Test
    void theHeapSettingReachesTheDaemon() {
        assertThat(shell("FCID_HEAP=1g FCI_JAVA_OPTS=-XX:+PrintCommandLineFlags fcid --new-id").orFail().out())
                .contains("MaxHeapSize=1073741824").containsPattern("(?m)^[0-9a-f-]{36}$");
        assertThat(shell("FCID_HEAP=2GB fcid --new-id").code()).isEqualTo(78);
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void aClusterWithAFullQuotaAndABusyWriterRestartsAndAcceptsDeletes() {
        assertThat(lab.fci("create", "-f", largeGroup("oversized", 9)).code()).isEqualTo(2);
        int created = 0;
        Answer answer;
        while ((answer = lab.look("create --offline -f " + largeGroup("g" + created, 7))).code() == 0) {
            assertThat(++created).isLessThan(100);
        }
        assertThat(answer.err()).contains("would exceed the state quota");

        // Changes without growth. The short form passes one snapshot; the full one writes more than the heap holds.
        var file = Path.of(largeGroup("g1", 7));
        var original = TextFiles.read(file);
        for (int i = 0; i < (Boolean.getBoolean("fci.full") ? 2_100 : 100); i++) {
            TextFiles.write(file, original.replace("&value xxxxx", "&value v%04d".formatted(i)));
            lab.look("update -f " + file).orFail();
        }

        lab.plan.nodes().forEach(lab::kill);
        // Together: a node that starts alone waits for a quorum.
        Concurrently.forEach(lab.plan.nodes(), lab::start);
        var status = eventuallyContains("all nodes are up", LIMIT, () -> lab.fci("status").out(), "3 of 3 nodes up");
        assertThat(status).contains("% of the state quota", " g" + (created - 1) + " ");
        lab.fci("delete", "g0").orFail();
        lab.fci("create", "--offline", "-f", largeGroup("smaller", 6)).orFail();
    }

    /// A file with 60 kB for each process, once its aliases are expanded.
    private String largeGroup(String name, int processes) {
        var variables = IntStream.range(0, 15).mapToObj(i -> "V" + i + ": *value").collect(Collectors.joining(", "));
        var resources = IntStream.range(0, processes).mapToObj(i -> "{id: p" + i + ", process: *process}")
                .collect(Collectors.joining(", "));
        return lab.write("large.yaml", """
                x-value: &value %s
                x-process: &process {command: [/bin/cat], environment: {%s}}
                name: %s
                spec: {resources: [%s]}
                """.formatted("x".repeat(4_000), variables, name, resources)).toString();
    }

    private Shell.Ran shell(String text) {
        return Shell.run(LIMIT, lab.inNamespace("client", script(text)));
    }

    /// Through a file, so that the locale of this JVM does not matter.
    private String[] script(String text) {
        var file = lab.write("script", "cd " + lab.file("") + "\n" + text);
        return new String[]{"env", "-i", "PATH=" + Lab.program("") + ":/usr/bin:/bin",
                "JAVA_HOME=" + System.getProperty("java.home"), "FCI_TLS_DIR=" + Lab.credentials(),
                "FCI_ENDPOINTS=" + String.join(",", lab.plan.addresses()), "sh", "-e", file.toString()};
    }
}
