package io.trireme.store.core;

import io.trireme.store.Bytes;

import java.util.Arrays;
import java.util.function.Function;

/** Reads what {@link ByteWriter} wrote; bytes that it cannot have written break the invariant. */
public final class ByteReader {
    /** Above the depth of any valid command, and far below what a stack holds. */
    private static final int DEPTH_MAX = 64;

    private final byte[] array;
    private int position;
    private int depth;

    public ByteReader(Bytes bytes) {
        array = bytes.array();
    }

    public int readByte() {
        require(1);
        return array[position++] & 0xff;
    }

    public long readLong() {
        require(Long.BYTES);
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            value = (value << Byte.SIZE) | (array[position++] & 0xff);
        }
        return value;
    }

    public long readSize() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
            int next = readByte();
            value |= (long) (next & 0x7f) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new Invariant.BrokenInvariantException("a size has too many bytes");
    }

    /** A count of things of which each takes a byte at least. */
    public int readCount() {
        long count = readSize();
        require(count);
        return (int) count;
    }

    public Bytes readBytes() {
        int length = readCount();
        position += length;
        return Bytes.wrap(Arrays.copyOfRange(array, position - length, position));
    }

    /** Reads a part of a recursive structure. */
    <T> T readNested(Function<ByteReader, T> reader) {
        Invariant.check(++depth <= DEPTH_MAX, "the bytes are nested too deeply");
        T value = reader.apply(this);
        depth--;
        return value;
    }

    /** Reads all that remains. A value that its own type rejects breaks the invariant too. */
    <T> T readToEnd(Function<ByteReader, T> reader) {
        try {
            T value = reader.apply(this);
            requireEnd();
            return value;
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new Invariant.BrokenInvariantException(
                    "the bytes hold an invalid value: " + e.getMessage());
        }
    }

    public void requireEnd() {
        Invariant.check(position == array.length, "nothing follows the end");
    }

    private void require(long more) {
        Invariant.check(more >= 0 && more <= array.length - position, "the bytes end too early");
    }
}
