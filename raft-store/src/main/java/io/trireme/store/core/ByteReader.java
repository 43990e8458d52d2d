package io.trireme.store.core;

import io.trireme.store.Bytes;

import java.nio.ByteBuffer;
import java.util.function.Function;

/** Reads what {@link ByteWriter} wrote; bytes that it cannot have written break the invariant. */
public final class ByteReader {
    /** Above the depth of any valid command, and far below what a stack holds. */
    private static final int DEPTH_MAX = 64;

    private final ByteBuffer in;
    private int depth;

    public ByteReader(Bytes bytes) {
        this(ByteBuffer.wrap(bytes.array()));
    }

    /** Reads the remaining bytes, and leaves the buffer as it is. */
    ByteReader(ByteBuffer bytes) {
        in = bytes.slice();
    }

    public int readByte() {
        require(1);
        return in.get() & 0xff;
    }

    public long readLong() {
        require(Long.BYTES);
        return in.getLong();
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
        byte[] bytes = new byte[readCount()];
        in.get(bytes);
        return Bytes.wrap(bytes);
    }

    /** As {@link #readBytes}, but returns a reader of them and copies nothing. */
    ByteReader readPart() {
        int length = readCount();
        var part = new ByteReader(in.slice(in.position(), length));
        in.position(in.position() + length);
        return part;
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
        Invariant.check(!in.hasRemaining(), "nothing follows the end");
    }

    private void require(long more) {
        Invariant.check(more >= 0 && more <= in.remaining(), "the bytes end too early");
    }
}
