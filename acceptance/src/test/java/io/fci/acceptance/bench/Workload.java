package io.fci.acceptance.bench;

import io.fci.acceptance.Plan;
import io.fci.client.FailoverInstance;

/// The groups that benchmarks create, each with a name and an address that follow from its number.
final class Workload {
    private Workload() {}

    /// An address, a name and a process.
    static FailoverInstance instance(Plan plan, int number, String... command) {
        return FailoverInstance.named(name(number)).address(address(number) + "/16")
                .networkName(name(number) + "." + plan.zone()).process(command);
    }

    /// An address, a name and three processes, of which the last is a server. The first group carries the [Service],
    /// and has the highest priority.
    static FailoverInstance ofFiveResources(Plan plan, int number) {
        String[] sleep = {"/bin/sleep", "infinity"};
        return instance(plan, number, sleep).process(sleep).priority(number == 0 ? 1_000 : 500)
                .process(Service.command()[0], Service.command()[1], Integer.toString(port(number)));
    }

    static int port(int number) {
        return Service.PORT + number;
    }

    static String name(int number) {
        return "g" + number;
    }

    static String address(int number) {
        return Testbed.NET + "." + (1 + number / 250) + "." + (1 + number % 250);
    }
}
