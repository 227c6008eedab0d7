package io.fci.guard.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.OptionalInt;

/// Looks up functions and structures in the kernel's BTF, whose format `Documentation/bpf/btf.rst` describes.
final class KernelTypes {
    private static final short MAGIC = (short) 0xEB9F;
    private static final long MAX_BYTES = 64 << 20;
    private static final int STRUCT = 4;
    private static final int FUNCTION = 12;
    /// Of a type and of a member alike: a name and two more words.
    private static final int ENTRY_BYTES = 12;

    private final MemorySegment types;
    private final MemorySegment strings;

    private record Type(int id, long offset) {}

    private KernelTypes(MemorySegment file) throws IOException {
        if (file.get(JAVA_SHORT_UNALIGNED, 0) != MAGIC) {
            throw new IOException("the kernel's BTF has an unknown format");
        }
        long header = word(file, 4);
        this.types = file.asSlice(header + word(file, 8), word(file, 12));
        this.strings = file.asSlice(header + word(file, 16), word(file, 20));
    }

    /// Reads the file into native memory, because it would take a large part of the guard's heap.
    static KernelTypes read(Path file, Arena arena) throws IOException {
        try (var channel = FileChannel.open(file)) {
            var content = arena.allocate(Math.min(channel.size(), MAX_BYTES));
            var buffer = content.asByteBuffer();
            while (buffer.hasRemaining()) {
                if (channel.read(buffer) < 0) {
                    throw new IOException(file + " is truncated");
                }
            }
            return new KernelTypes(content);
        } catch (IOException | IndexOutOfBoundsException e) {
            throw new IOException("cannot read the kernel's types: " + e, e);
        }
    }

    int functionId(String name) throws IOException {
        return find(FUNCTION, name).id();
    }

    /// In bytes. Empty if the structure lacks the member.
    OptionalInt memberOffset(String structure, String member) throws IOException {
        return memberOffset(find(STRUCT, structure).offset(), member);
    }

    private OptionalInt memberOffset(long structure, String member) {
        for (int i = 1; i <= (word(types, structure + 4) & 0xFFFF); i++) {
            long entry = structure + (long) i * ENTRY_BYTES;
            if (isNamed(entry, member)) {
                // The highest byte may hold the width of a bit field.
                return OptionalInt.of((word(types, entry + 8) & 0xFFFFFF) / Byte.SIZE);
            }
        }
        return OptionalInt.empty();
    }

    private Type find(int kind, String name) throws IOException {
        long offset = 0;
        for (int id = 1; offset < types.byteSize(); id++) {
            int info = word(types, offset + 4);
            int itsKind = (info >>> 24) & 0x1F;
            if (itsKind == kind && isNamed(offset, name)) {
                return new Type(id, offset);
            }
            offset += ENTRY_BYTES + trailingBytes(itsKind, info & 0xFFFF);
        }
        throw new IOException("the kernel's BTF lacks " + name);
    }

    private static long trailingBytes(int kind, long count) throws IOException {
        return switch (kind) {
            case 2, 7, 8, 9, 10, 11, FUNCTION, 16, 18 -> 0; // Pointers, qualifiers, floats and type tags.
            case 1, 14, 17 -> 4; // Integers, variables and declaration tags.
            case 3 -> 12; // Arrays.
            case 6, 13 -> 8 * count; // Enumerations and prototypes.
            case STRUCT, 5, 15, 19 -> 12 * count; // Unions, sections and 64-bit enumerations.
            default -> throw new IOException("the kernel's BTF has the unknown kind " + kind);
        };
    }

    private boolean isNamed(long entry, String name) {
        return strings.getString(word(types, entry)).equals(name);
    }

    private static int word(MemorySegment segment, long offset) {
        return segment.get(JAVA_INT_UNALIGNED, offset);
    }
}
