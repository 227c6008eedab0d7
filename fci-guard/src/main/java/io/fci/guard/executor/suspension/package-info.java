/// Freezes, resumes, kills and hands over single groups, as the lease thread orders with a
/// [io.fci.guard.lease.MachineEffect].
///
/// [io.fci.guard.executor.suspension.Suspension] owns the threads. The other classes have none, and do their work in
/// single steps.
package io.fci.guard.executor.suspension;
