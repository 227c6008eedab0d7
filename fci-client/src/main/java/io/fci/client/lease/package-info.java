/// Lets a process that FCI started check, without any RPC, that its node still owns it. Start with
/// [io.fci.client.lease.Lease].
package io.fci.client.lease;
