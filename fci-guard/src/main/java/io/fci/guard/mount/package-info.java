/// Mounts, monitors and unmounts the file system of a `file_system` resource, and finds it where it should not be.
/// [io.fci.guard.mount.MountProbe] runs in the guard. All that changes the node runs in a process of its own,
/// `fci-file-system`, because a system call on failed storage may never return.
package io.fci.guard.mount;
