package io.fci.guard.executor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.DirectMethodHandleDesc;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Reads the executor's bytecode: a call that changes the machine must be written directly inside a step of an
/// [io.fci.guard.host.Authorizer]. A method of the machine counts as a change unless it is listed here, so a new one
/// cannot be forgotten.
class AuthorizationRuleTest {
    private static final Set<String> MACHINE = Set.of("Places", "Processes", "HostAddresses", "Addresses", "Tunnels",
            "Tunnels$Ends", "Freezers", "Gate", "Launch", "Signalable", "Child", "Service", "Examinations$Place",
            "Authorizer$Step", "Authorizer$Call");
    private static final Set<String> READS = Set.of("<init>", "anyRunning", "running", "resources", "members",
            "lackedMemory", "uncontained", "awaitedService", "followsSessions", "whenExamined", "requireLimit",
            "requireUnits", "requireInterface", "requirePort", "has", "marked", "target", "cutOff", "probe", "look",
            "awaitNews", "onRouteChange", "rest", "descriptors", "isFrozen", "isEmpty", "isNodeFrozen", "usesIoUring",
            "isEmptyExcept", "isQuiet", "isFreeOfIoUring", "recaptures", "cpuMicros", "describeTask",
            "hasForeignCgroup", "hasOutsideService", "hasUntrackedWork", "mayEscapeFreeze", "adoptedCgroups", "threads",
            "onForeignCgroup", "awaitApplied", "pid", "ended", "collect",
            "strange", "equals", "isNodeCgroupFrozen", "argv", "environment", "output", "directory", "handed",
            "listen", "extensionMillis", "clock", "warmUp", "contains");
    private static final Set<String> STOPS = Set.of("kill", "killAll", "interrupt", "endExamination", "remove",
            "removeAll", "removeMarked", "close", "end", "freeze", "killUngrouped", "killSpawnedWhileFrozen",
            "forgetAddresses", "forgetSourceRoutes", "setServiceRecorded", "freezeAdopted", "endLeftoverConnections");
    /// These take the authorizer along, and use it for each route or packet.
    private static final Set<String> DELEGATES = Set.of("setRoutes", "restoreSourceRoutes", "tickle");

    private static final Set<String> EXCEPTIONS = Set.of(
            // The authorizers themselves.
            "Authorization.perform calls Authorizer$Step.run", "LeaseExemption.perform calls Authorizer$Step.run",
            // Implementations of Examinations.Place and Signalable.signal, whose callers are checked.
            "ResourceProbes$1.filterListeners calls Processes.filterListeners",
            "Examinations$1.joining calls Processes.examining", "StopActions$Apart.joining calls Processes.open",
            "StopActions$Apart.joining calls Processes.joining", "ResourceProbes$1.joining calls Processes.open",
            "ResourceProbes$1.joining calls Processes.joining", "Background.signal calls Child.signal",
            "Completed.signal calls Child.signal", "Supervised.signal calls Child.signal",
            // SIGKILL.
            "StopSteps.kill calls Signalable.signal", "StopSteps.killMains calls Signalable.signal",
            "ProcessControl.interrupt calls Signalable.signal",
            // The lease thread's own write, which the launcher's freezer overrides if it is late.
            "FreezeControl.thaw calls Freezers.thaw",
            // Takes the deadline from an authorization, and the kernel enforces it.
            "AddressSuspension.openGate calls Gate.openUntil");

    @Test
    void everyChangeToTheMachineIsAnAuthorisedStep() throws IOException, URISyntaxException {
        var directory = Path.of(GuardExecutor.class.getResource("GuardExecutor.class").toURI()).getParent();
        var outside = new TreeSet<String>();
        var inside = new TreeSet<String>();
        try (var files = Files.walk(directory)) {
            for (var file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
                inspect(ClassFile.of().parse(file), inside, outside);
            }
        }
        assertThat(inside).contains("AuthorizedSteps.addAddress calls HostAddresses.add",
                "ProcessControl.spawn calls Launch.startWithOutput");
        assertThat(outside).containsExactlyInAnyOrderElementsOf(EXCEPTIONS);
    }

    private static void inspect(ClassModel type, Set<String> inside, Set<String> outside) {
        var steps = new HashSet<String>();
        type.methods().stream().flatMap(AuthorizationRuleTest::code).forEach(element -> {
            if (element instanceof InvokeDynamicInstruction lambda && isStep(lambda)) {
                target(lambda).ifPresent(target -> steps.add(target.methodName()));
            }
        });
        for (var method : type.methods()) {
            var name = method.methodName().stringValue();
            var caller = simple(type.thisClass().asInternalName()) + "." + name.replaceAll("^lambda\\$|\\$\\d+$", "");
            code(method).flatMap(element -> change(element).stream())
                    .forEach(callee -> (steps.contains(name) ? inside : outside).add(caller + " calls " + callee));
        }
    }

    private static Stream<CodeElement> code(MethodModel method) {
        return method.code().stream().flatMap(code -> code.elementStream());
    }

    private static boolean isStep(InvokeDynamicInstruction lambda) {
        return Set.of("Authorizer$Step", "Authorizer$Call").contains(lambda.typeSymbol().returnType().displayName());
    }

    private static Optional<DirectMethodHandleDesc> target(InvokeDynamicInstruction lambda) {
        return lambda.bootstrapMethod().methodName().contains("etafactory")
                ? Optional.of((DirectMethodHandleDesc) lambda.bootstrapArgs().get(1))
                : Optional.empty();
    }

    private static Optional<String> change(CodeElement element) {
        return switch (element) {
            case InvokeInstruction call -> change(simple(call.owner().asInternalName()), call.name().stringValue(),
                    call.typeSymbol().parameterCount());
            case InvokeDynamicInstruction reference when !isStep(reference) -> target(reference).flatMap(it -> change(
                    it.owner().displayName(), it.methodName(), it.invocationType().parameterCount() - 1));
            default -> Optional.empty();
        };
    }

    private static Optional<String> change(String owner, String method, int parameters) {
        boolean listsCgroups = method.equals("open") && parameters == 0;
        return !MACHINE.contains(owner) || listsCgroups || READS.contains(method) || STOPS.contains(method)
                || DELEGATES.contains(method) ? Optional.empty() : Optional.of(owner + "." + method);
    }

    private static String simple(String internalName) {
        return internalName.substring(internalName.lastIndexOf('/') + 1);
    }
}
