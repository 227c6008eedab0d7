package io.fci.transport.guard;

/// What the guard has read from a device.
///
/// @param writable an ordinary file system on the device is mounted for writing on this node
/// @param digest of the device's superblocks and of one more block
public record DiskReading(boolean writable, String digest) {
    static DiskReading parse(String text) {
        int space = text.indexOf(' ');
        return new DiskReading(Boolean.parseBoolean(text.substring(0, space)), text.substring(space + 1));
    }
}
