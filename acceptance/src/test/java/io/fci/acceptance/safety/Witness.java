package io.fci.acceptance.safety;

/// Who saw that a node acted for the group.
public enum Witness {
    /// A client that was answered.
    ANSWER("answers to a client"),
    /// The wire of the client's machine: frames that claim an address of the group.
    FRAME("frames on the wire"),
    /// The node's kernel has an address of the group.
    ADDRESS("the kernels' addresses"),
    /// The node's kernel has processes of the group that are not frozen.
    PLACE("the kernels' processes"),
    /// The service, which writes while it runs. Its timer expires while it is frozen, so it also records a thaw that is
    /// too short for [#PLACE] to see.
    PROCESS("the service's own diary");

    final String words;

    Witness(String words) {
        this.words = words;
    }
}
