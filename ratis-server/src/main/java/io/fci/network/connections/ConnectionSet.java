package io.fci.network.connections;

import io.fci.transport.guard.Peer;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;

/// An immutable set of the peers of one address, packed into 8 bytes each for IPv4 and 20 for IPv6.
///
/// The entries are sorted by a hash. A prefix is therefore an even sample of all clients, and changes little when
/// other connections open or close.
final class ConnectionSet {
    /// Words of an entry: one for both ports, then the remote address.
    private final int width;
    private final int[] words;

    private ConnectionSet(int width, int[] words) {
        this.width = width;
        this.words = words;
    }

    static ConnectionSet empty(InetAddress address) {
        return new Builder(address).build();
    }

    /// @throws IllegalArgumentException if a peer has another family than the address, or invalid ports
    static ConnectionSet of(InetAddress address, Collection<Peer> peers) {
        var builder = new Builder(address);
        peers.forEach(peer -> builder.add(peer.port(), peer.remote().getAddress(), peer.remotePort()));
        return builder.build();
    }

    /// @throws IllegalArgumentException if the bytes are not whole, valid entries
    static ConnectionSet decode(InetAddress address, ByteBuffer bytes) {
        byte[] remote = new byte[address.getAddress().length];
        if (bytes.remaining() % (4 + remote.length) != 0) {
            throw new IllegalArgumentException(bytes.remaining() + " bytes are not whole entries");
        }
        var builder = new Builder(address);
        while (bytes.hasRemaining()) {
            int port = bytes.getChar();
            int remotePort = bytes.getChar();
            bytes.get(remote);
            builder.add(port, remote, remotePort);
        }
        return builder.build();
    }

    byte[] encode() {
        var bytes = ByteBuffer.allocate(4 * words.length);
        bytes.asIntBuffer().put(words);
        return bytes.array();
    }

    int size() {
        return words.length / width;
    }

    boolean isEmpty() {
        return words.length == 0;
    }

    /// Up to `count` entries, from the index `from` on.
    ConnectionSet slice(int from, int count) {
        int end = Math.min(size(), from + count);
        return from == 0 && end == size()
                ? this
                : new ConnectionSet(width, Arrays.copyOfRange(words, from * width, end * width));
    }

    /// The entries that have ports, or those that only name a neighbour.
    ConnectionSet select(boolean withPorts) {
        var out = new Builder(width, 0);
        for (int at = 0; at < words.length; at += width) {
            if ((words[at] != 0) == withPorts) {
                out.append(words, at);
            }
        }
        return out.inOrder();
    }

    List<Peer> peers() {
        return IntStream.range(0, size()).mapToObj(index -> peer(index * width)).toList();
    }

    private Peer peer(int at) {
        var remote = ByteBuffer.allocate(4 * (width - 1));
        remote.asIntBuffer().put(words, at + 1, width - 1);
        try {
            return new Peer(words[at] >>> 16, InetAddress.getByAddress(remote.array()), words[at] & 0xffff);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an entry of " + width + " words", e);
        }
    }

    ConnectionSet plus(ConnectionSet other) {
        if (isEmpty() || other.isEmpty()) {
            return isEmpty() ? other : this;
        }
        return merge(other, true, size() + other.size());
    }

    ConnectionSet minus(ConnectionSet other) {
        return isEmpty() || other.isEmpty() ? this : merge(other, false, Math.max(0, size() - other.size()));
    }

    private ConnectionSet merge(ConnectionSet other, boolean union, int expectedSize) {
        var out = new Builder(width, expectedSize);
        int mine = 0;
        int theirs = 0;
        while (mine < words.length || (union && theirs < other.words.length)) {
            int order;
            if (mine == words.length || theirs == other.words.length) {
                order = mine == words.length ? 1 : -1;
            } else {
                order = compare(words, mine, other.words, theirs, width);
            }
            if (order < 0 || (union && order == 0)) {
                out.append(words, mine);
            } else if (union) {
                out.append(other.words, theirs);
            }
            mine += order <= 0 ? width : 0;
            theirs += order >= 0 ? width : 0;
        }
        return out.inOrder();
    }

    private static int compare(int[] one, int at, int[] other, int otherAt, int width) {
        for (int word = 0; word < width; word++) {
            if (one[at + word] != other[otherAt + word]) {
                int order = Integer.compare(hash(one, at, width), hash(other, otherAt, width));
                return order != 0 ? order : Integer.compare(one[at + word], other[otherAt + word]);
            }
        }
        return 0;
    }

    private static int hash(int[] words, int at, int width) {
        long hash = 0;
        for (int word = 0; word < width; word++) {
            hash = (hash ^ (hash >>> 32) ^ words[at + word]) * 0x9e3779b97f4a7c15L;
        }
        return (int) (hash >>> 32);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ConnectionSet set && width == set.width && Arrays.equals(words, set.words);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(words);
    }

    @Override
    public String toString() {
        return size() + " peers, beginning with " + slice(0, 3).peers();
    }

    /// Collects entries in any order, without an object for each.
    static final class Builder {
        private final int width;
        private int[] words;
        private int length;

        Builder(InetAddress address) {
            this(1 + address.getAddress().length / 4, 0);
        }

        private Builder(int width, int capacity) {
            this.width = width;
            this.words = new int[width * capacity];
        }

        void add(int port, byte[] remote, int remotePort) {
            if (remote.length != 4 * (width - 1) || (port | remotePort) >>> 16 != 0
                    || (port == 0) != (remotePort == 0)) {
                throw new IllegalArgumentException("an entry with the ports " + port + " and " + remotePort
                        + " and an address of " + remote.length + " bytes");
            }
            makeRoom();
            words[length++] = port << 16 | remotePort;
            for (int at = 0; at < remote.length; at += 4) {
                words[length++] = remote[at] << 24 | (remote[at + 1] & 0xff) << 16 | (remote[at + 2] & 0xff) << 8
                        | (remote[at + 3] & 0xff);
            }
        }

        private void append(int[] source, int at) {
            makeRoom();
            for (int word = 0; word < width; word++) {
                words[length++] = source[at + word];
            }
        }

        private void makeRoom() {
            if (length == words.length) {
                words = Arrays.copyOf(words, width * (size() + size() / 2 + 8));
            }
        }

        int size() {
            return length / width;
        }

        /// Drops all entries but the first `count` of the set.
        void keep(int count) {
            if (size() > count) {
                words = build().slice(0, count).words.clone();
                length = words.length;
            }
        }

        ConnectionSet build() {
            long[] keys = new long[size()];
            for (int index = 0; index < keys.length; index++) {
                keys[index] = (long) hash(words, index * width, width) << 32 | (long) index * width;
            }
            Arrays.sort(keys);
            var out = new Builder(width, keys.length);
            int from = 0;
            while (from < keys.length) {
                int to = from + 1;
                while (to < keys.length && keys[to] >> 32 == keys[from] >> 32) {
                    to++;
                }
                if (to == from + 1) {
                    out.append(words, (int) keys[from]);
                } else {
                    appendTies(out, Arrays.copyOfRange(keys, from, to));
                }
                from = to;
            }
            return out.inOrder();
        }

        /// Entries with one hash: duplicates, or a rare collision.
        private void appendTies(Builder out, long[] keys) {
            var offsets = Arrays.stream(keys).mapToObj(key -> (int) key)
                    .sorted((one, other) -> compare(words, one, words, other, width)).toList();
            for (int at : offsets) {
                if (out.length == 0 || compare(out.words, out.length - width, words, at, width) != 0) {
                    out.append(words, at);
                }
            }
        }

        private ConnectionSet inOrder() {
            return new ConnectionSet(width, length == words.length ? words : Arrays.copyOf(words, length));
        }
    }
}
