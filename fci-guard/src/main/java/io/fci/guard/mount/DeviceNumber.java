package io.fci.guard.mount;

import java.nio.file.Path;

/// The number of a block device or of a mounted file system. Those without a device, and btrfs, have major 0.
record DeviceNumber(int major, int minor) {
    static DeviceNumber parse(String text) {
        int colon = text.indexOf(':');
        return new DeviceNumber(Integer.parseInt(text.substring(0, Math.max(colon, 0))),
                Integer.parseInt(text.substring(colon + 1).strip()));
    }

    /// Decodes a `dev_t` as makedev(3) encodes it.
    static DeviceNumber of(long encoded) {
        return new DeviceNumber((int) (((encoded >>> 8) & 0xfffL) | ((encoded >>> 32) & 0xfffff000L)),
                (int) ((encoded & 0xffL) | ((encoded >>> 12) & 0xffffff00L)));
    }

    Path sysfs() {
        return Path.of("/sys/dev/block", toString());
    }

    @Override
    public String toString() {
        return major + ":" + minor;
    }
}
