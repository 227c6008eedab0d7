package io.fci.acceptance.servers;

import java.util.function.Predicate;

/// Something that an active resource leaves in the kernel, and that only one machine may have at a time.
public record Footprint(String name, Predicate<KernelView> isPresent) {
    public static Footprint process(String words) {
        return new Footprint("process '" + words + "'", kernel -> kernel.runs(words));
    }

    public static Footprint mount(String disk) {
        return new Footprint("mount of disk " + disk, kernel -> kernel.mounts(disk));
    }

    public static Footprint address(String address) {
        return new Footprint("address " + address, kernel -> kernel.routes(address));
    }

    static Footprint route(String network) {
        return new Footprint("route to " + network, kernel -> kernel.routes(network));
    }
}
