/// Mounts, monitors and unmounts the file system of a `file_system` resource, and finds it where it should not be.
/// [io.fci.guard.mount.MountProbe] runs in the guard. All that changes the node runs in a process of its own,
/// `fci-file-system`, because a system call on failed storage may never return.
///
/// - A start records the identity of the mount and its device in `/run/fci-file-system`, so the monitor and the stop
///   work even if the device's name disappears.
/// - Before it checks or mounts a block device, a start drops the blocks that the node has cached from it and from an
///   external ext3 or ext4 journal, because another node may have changed them.
/// - A read-only mount gets `noload`, `norecovery` or `rescue=nologreplay`. ext3 and ext4 would still delete orphan
///   inodes, so their device is set read-only during the mount.
/// - A helper process in the resource's cgroup runs the monitor's checks. If it exits, each check starts a new one
///   until the next mount.
/// - The users of a network file system that a stop waits for include those of a lazily unmounted bind mount.
package io.fci.guard.mount;
