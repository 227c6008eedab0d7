package io.fci.guard.mount;

/// A file system as the administrator configured it.
record MountSpec(String device, String directory, String type, MountOptions options) {
    boolean bind() {
        return options.has("bind") || options.has("rbind");
    }
}
