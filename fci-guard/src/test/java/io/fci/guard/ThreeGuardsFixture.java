package io.fci.guard;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fci.guard.linux.Self;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.Profile;
import io.fci.guard.testbed.TestDaemon;
import io.fci.guard.testbed.ThreeGuards;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Three real guards that all tests of a class share. Each test gets new daemons, a new incarnation and a new epoch.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ThreeGuardsFixture {
    private final Profile profile;

    ThreeGuards guards;
    long incarnation;
    Map<String, TestDaemon> daemons;
    Claim orders;

    ThreeGuardsFixture(Profile profile) {
        this.profile = profile;
    }

    @BeforeAll
    final void startGuards(@TempDir Path home) throws Exception {
        assumeTrue(Self.root(), "needs root (network namespaces, cgroups, addresses)");
        // Processes of unprivileged users read their lease files below this directory.
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxr-xr-x"));
        guards = new ThreeGuards(home, profile);
    }

    @BeforeEach
    final void connectNewDaemons() throws Exception {
        incarnation += 10;
        orders = new Claim(incarnation, "orders", 100 * incarnation);
        daemons = guards.daemons(incarnation);
    }

    @AfterAll
    final void stopGuards() throws Exception {
        if (guards != null) {
            guards.close();
        }
    }
}
