package io.fci.core.state;

/// The public keys of an enrolled node. Either may be empty in a cluster without TLS.
///
/// @param tlsFingerprint SHA-256 of the TLS public key, in hexadecimal
/// @param pinned FCI manages the certificate, so the key alone identifies the node
/// @param guardKey the 32 bytes of the guard's X25519 public key, in hexadecimal
public record NodeKeys(String tlsFingerprint, boolean pinned, String guardKey) {
    public boolean sharesKeyWith(NodeKeys other) {
        return (!tlsFingerprint.isEmpty() && tlsFingerprint.equals(other.tlsFingerprint))
                || (!guardKey.isEmpty() && guardKey.equals(other.guardKey));
    }
}
