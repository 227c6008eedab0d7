package io.fci.acceptance.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.BootTime;
import io.fci.acceptance.Lab;
import io.fci.acceptance.safety.Case.Outcome;
import io.fci.acceptance.safety.Case.Owner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import javax.tools.ToolProvider;

/// Machines whose time of day is being corrected, so that every clock but the raw one runs fast or slow. No clock of this machine is
/// touched: the guards get a class that reads other clocks, and the launchers another `/proc/uptime`.
final class SteeredClocks {
    /// As fast as chrony does it unless it is told otherwise.
    private static final double RATE = 0.083_333;
    /// The correction began so long ago: somebody who has another clock is seconds apart.
    private static final long BEGAN_NANOS = 60_000_000_000L;
    private static final Duration WATCHED = Duration.ofSeconds(10);
    private static final Duration FAULT = Duration.ofSeconds(2);

    private SteeredClocks() {}

    static Case slewed() {
        return Case.of("clock-slewed", "time services make the owner's clocks slow and the others' fast, by a twelfth",
                Owner.ANY, Outcome.OWN, SteeredClocks::play);
    }

    private static void play(Scene scene) throws Exception {
        var clocks = Lab.directory().resolve("steered-clocks");
        var guard = Lab.program("fci-guard");
        var real = Files.readSymbolicLink(guard);
        install(scene, clocks, guard, guard.resolveSibling(real));
        try {
            scene.lab.plan.nodes().forEach(scene::restart);
            strike(scene, scene.owner);
        } finally {
            Files.delete(guard);
            Files.createSymbolicLink(guard, real);
            scene.lab.threeNodes("heal");
            scene.lab.resume(scene.owner);
        }
        scene.lab.plan.nodes().forEach(scene::restart);
    }

    private static void strike(Scene scene, String slow) {
        var lab = scene.lab;
        long epoch = owns(scene, slow);
        assertThat(apart(lab, slow)).as("seconds that %s is behind", slow).isLessThan(-4);
        assertThat(lab.seen().node(slow).concerns()).as("guard and launcher have the same clock")
                .noneMatch(concern -> concern.contains("/proc/uptime"));
        scene.strike();
        scene.staysFor(WATCHED, epoch);

        lab.partition(slow);
        scene.answeredAfter(epoch);
        scene.lasting(FAULT);
        lab.threeNodes("heal");
        scene.up(slow);

        // Its launcher freezes the group, by a clock that is slow.
        epoch = owns(scene, slow);
        lab.pause(slow, "guard");
        scene.answeredAfter(epoch);
        scene.lasting(FAULT);
        lab.resume(slow);
        scene.up(slow);
    }

    /// The epoch in which it does.
    private static long owns(Scene scene, String node) {
        if (!scene.instance.online().owner().equals(node)) {
            scene.lab.fci("move", scene.instance.group(), node).orFail();
        }
        long epoch = scene.instance.online().epoch();
        scene.answeredAfter(epoch - 1);
        return epoch;
    }

    private static double apart(Lab lab, String node) {
        var shown = lab.onNode(node, "cat", "/proc/uptime").orFail().out();
        return Double.parseDouble(shown.split(" ")[0]) - BootTime.now() / 1e9;
    }

    private static void install(Scene scene, Path clocks, Path guard, Path real) throws IOException {
        var lab = scene.lab;
        Files.createDirectories(clocks);
        int compiled = ToolProvider.getSystemJavaCompiler().run(null, null, null, "-d", clocks.toString(),
                lab.bring("KernelClock.java").toString());
        assertThat(compiled).as("status of the compiler").isZero();
        Files.copy(lab.bring("uptime.py"), clocks.resolve("uptime.py"), StandardCopyOption.REPLACE_EXISTING);
        // Called by its name, wherever it is: a link to the program that all are.
        var linked = clocks.resolve("fci-guard");
        Files.deleteIfExists(linked);
        Files.createSymbolicLink(linked, real);
        long since = BootTime.raw() - BEGAN_NANOS;
        for (var node : lab.plan.nodes()) {
            var rate = node.equals(scene.owner) ? -RATE : RATE;
            Files.writeString(clocks.resolve("clock-of-" + node), rate + " " + since + "\n");
        }
        Files.copy(lab.bring("guard-with-steered-clock"), guard, StandardCopyOption.REPLACE_EXISTING);
        Files.setPosixFilePermissions(guard, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
