package io.fci.guard.crypto;

import java.nio.ByteBuffer;
import java.security.SecureRandom;

/// One life of a guard process on the lease plane: 16 random bytes.
record LifeId(long high, long low) {
    static final int BYTES = 16;

    static LifeId random(SecureRandom random) {
        return new LifeId(random.nextLong(), random.nextLong());
    }

    /// Whether this life is written there. For every datagram, so nothing is allocated.
    boolean at(ByteBuffer bytes, int index) {
        return bytes.getLong(index) == high && bytes.getLong(index + 8) == low;
    }

    static LifeId read(ByteBuffer bytes, int index) {
        return new LifeId(bytes.getLong(index), bytes.getLong(index + 8));
    }

    void write(ByteBuffer bytes, int index) {
        bytes.putLong(index, high).putLong(index + 8, low);
    }
}
