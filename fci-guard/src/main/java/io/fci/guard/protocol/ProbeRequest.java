package io.fci.guard.protocol;

import java.util.List;

/// A read-only question about this node. It needs neither a lease nor ownership. Except for [Run], the answer is
/// [HandsAnswer.Said], which is `well` if the guard found nothing. Identities are its text, one on each line.
public sealed interface ProbeRequest {
    /// Is the address configured on this node by something other than FCI?
    record FindAddress(String literal) implements ProbeRequest {}

    /// Is the storage mounted on this node?
    record FindMount(String device, String directory, String type, String options) implements ProbeRequest {}

    /// Does the program run on this node outside FCI?
    ///
    /// @param fingerprints answers to [IdentifyProcess] and [IdentifyListeners]
    record FindProcess(HandsRequest.Spawn program, List<String> fingerprints) implements ProbeRequest {
        public FindProcess {
            // A search has no use for it, so the protocol does not send it.
            program = program.withStopCommand(List.of());
        }
    }

    /// Which fingerprint has the running resource, if its command line is not the configured one?
    record IdentifyProcess(HandsRequest.Spawn program) implements ProbeRequest {}

    /// Which executables of the running resource listen on which sockets?
    record IdentifyListeners(HandsRequest.Spawn program) implements ProbeRequest {}

    /// Does the running resource have a process that a lease expiry would not kill?
    record FindUncontained(String group, String resource) implements ProbeRequest {}

    /// Has the running resource requested a service from systemd or Docker, or has it no process at all?
    record FindDelegation(String group, String resource) implements ProbeRequest {}

    /// Which devices, image or share does the storage resolve to on this node?
    record IdentifyStorage(FindMount storage) implements ProbeRequest {}

    /// What does the device hold? If the storage is a device or an image, the answer is `true` or `false` for whether
    /// it is mounted for writing, a space, and a digest.
    ///
    /// @param offset of a block to read besides the superblocks
    /// @param evenIfUnused otherwise a device is read only if it is mounted for writing
    record SampleDisk(FindMount storage, long offset, boolean evenIfUnused) implements ProbeRequest {}

    /// Which services run for this unit, by their real names?
    ///
/// @param claimed units that are resources themselves, and so no steps of a job
    record IdentifyUnit(String unit, List<String> claimed) implements ProbeRequest {}

    /// How does the unit run under FCI? Each line is `service UNIT`, `setting UNIT KEY=VALUE` for its drop-in,
    /// `lost UNIT LIMIT`, or `outside UNIT KEY=` for one that is started outside the group.
    record PlanUnit(String unit, List<String> claimed) implements ProbeRequest {}

    /// Is the interface missing, down or without a carrier?
    record FindLinkFault(String name) implements ProbeRequest {}

    /// Does the address fail to answer an ICMP echo request in time?
    record Ping(String literal, int limitMillis) implements ProbeRequest {}

    /// Runs a probe program, such as an OCF monitor. The answer is [HandsAnswer.Examined].
    record Run(HandsRequest.Examine command) implements ProbeRequest {}
}
