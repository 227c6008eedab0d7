/// Changes the machine for the groups that this node owns, and stops them again.
///
/// Every step that starts, adds, announces or signals something runs through
/// [io.fci.guard.executor.ownership.Authorization]; `AuthorizationRuleTest` checks that. Steps that only kill or remove
/// are in [io.fci.guard.executor.ownership.StopSteps]. Work that blocks runs on workers and a bounded pool, and the
/// lease thread never waits for it.
///
/// The lease itself is kept elsewhere. [io.fci.guard.executor.ownership.LeaseGrant] is all that is known of it here.
///
/// ## A resource that cannot be stopped keeps its group
///
/// The group keeps its owner and its epoch, because FCI never moves a group on a false report that it has stopped. With
/// `self_fence: reboot` or `watchdog`, the node reboots after 30 s. With `kill`, it waits for an operator, because a
/// second kill achieves no more than the first.
///
/// ## Units are started with systemctl
///
/// The process of a unit resource is a small shell script, `fci-unit`, which calls `systemctl`. That command waits for
/// jobs and for the unit's exit through D-Bus signals.
///
/// systemd decides where the unit's processes run, so a drop-in puts them in a slice of their group and epoch, which
/// stays frozen after a kill. If systemd then executes a start that was requested earlier, the new process is frozen
/// before it runs. systemd 252 to 255 thaws all parent slices when it starts, reloads or stops a unit. So FCI mounts
/// `/dev/null` over the slices' `cgroup.freeze`, and writes them through a private mount.
///
/// - Rejected: a D-Bus library in the guard. The guard runs as root and uses only the JDK.
/// - Rejected: a JVM per unit. Each would take 40 MB.
/// - Rejected: starting units from the daemon. It would need privileges to manage units, could start one after its
///   group has moved, and would miss a unit's exit during its own restart.
/// - Rejected: `systemctl stop` at lease expiry. It waits for systemd and for the unit.
package io.fci.guard.executor;
