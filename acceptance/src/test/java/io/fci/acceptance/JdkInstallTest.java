package io.fci.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `need_build` on a machine without JDK 25. The PATH holds stand-ins and no real package manager.
class JdkInstallTest {
    private static final String MACHINE = """
            set -eu
            . ../scripts/lib/packages.sh
            jvm_directory=$MACHINE/jvm JAVA_HOME=
            mkdir "$MACHINE/bin"
            cp $(type -P sed sort tail uname mkdir chmod) "$MACHINE/bin"
            PATH=$MACHINE/bin
            stand_in() { printf '#!/bin/sh\\n%s\\n' "$2" > "$PATH/$1" && chmod +x "$PATH/$1"; }
            stand_in id "echo $USER_ID"
            stand_in mvn "echo Apache Maven 3.10.0"
            stand_in python3 :
            stand_in apt-cache '[ "$2" = "$OFFERED" ] && [ -e "$MACHINE/updated" ] && echo "  Candidate: 25.0.1"'
            [ "$USER_ID" = 0 ] || : > "$MACHINE/updated"
            stand_in "$MANAGER" 'case $* in
              update) : > "$MACHINE/updated" ;;
              "-q info $OFFERED") ;;
              "install -y "*"$OFFERED")
                [ -z "${BROKEN:-}" ] || { echo "disk full"; exit 100; }
                mkdir -p "$MACHINE/jvm/25/bin" && cd "$MACHINE/jvm/25"
                echo "JAVA_VERSION=\\"25.0.1\\"" > release && : > bin/javac && chmod +x bin/javac ;;
              *) exit 1 ;;
            esac'
            need_build
            """;

    @TempDir
    private Path machine;

    private Shell.Ran needBuild(int user, String manager, String offered, boolean broken) {
        return Shell.run(Map.of("MACHINE", machine.toString(), "USER_ID", Integer.toString(user), "MANAGER", manager,
                "OFFERED", offered, "BROKEN", broken ? "yes" : ""), Duration.ofSeconds(50),
                List.of("bash", "-c", MACHINE));
    }

    @Test
    void rootInstallsWhatAptOffersAfterAnUpdate() {
        assertThat(needBuild(0, "apt-get", "temurin-25-jdk", false).orFail().out())
                .contains("installing temurin-25-jdk");
    }

    @Test
    void rootInstallsWhatDnfOffers() {
        assertThat(needBuild(0, "dnf", "java-25-openjdk-devel", false).orFail().out())
                .contains("installing java-25-openjdk-devel");
    }

    @Test
    void anotherUserGetsTheCommand() {
        var ran = needBuild(1000, "apt-get", "openjdk-25-jdk-headless", false);
        assertThat(ran.code()).isOne();
        assertThat(ran.err()).contains("sudo apt-get install -y --no-install-recommends openjdk-25-jdk-headless");
        assertThat(machine.resolve("jvm")).doesNotExist();
    }

    @Test
    void withoutAPackageTheCommandsForAnArchiveArePrinted() {
        var ran = needBuild(0, "apt-get", "openjdk-17-jdk", false);
        assertThat(ran.code()).isOne();
        assertThat(ran.err()).contains("no package", "curl -fL", "-C " + machine.resolve("jvm"));
    }

    @Test
    void aFailedInstallationShowsThePackageManagersError() {
        var ran = needBuild(0, "apt-get", "openjdk-25-jdk-headless", true);
        assertThat(ran.code()).isOne();
        assertThat(ran.err()).contains("disk full", "curl -fL");
    }
}
