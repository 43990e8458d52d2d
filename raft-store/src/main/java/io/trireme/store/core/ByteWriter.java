package io.trireme.store.core;

import io.trireme.store.Bytes;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Appends numbers and strings of bytes; big-endian. */
public final class ByteWriter {
    private byte[] array;
    private int length;

    public ByteWriter(int sizeBytes) {
        array = new byte[Math.max(16, sizeBytes)];
    }

    public ByteWriter writeByte(int value) {
        reserve(1);
        array[length++] = (byte) value;
        return this;
    }

    public ByteWriter writeLong(long value) {
        reserve(Long.BYTES);
        for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            array[length++] = (byte) (value >>> shift);
        }
        return this;
    }

    /** Seven bits a byte, lowest first; for lengths and counts, not negative. */
    public ByteWriter writeSize(long size) {
        reserve(10);
        long rest = size;
        while (rest > 0x7f) {
            array[length++] = (byte) ((rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        array[length++] = (byte) rest;
        return this;
    }

    public ByteWriter writeBytes(Bytes bytes) {
        writeSize(bytes.sizeBytes());
        reserve(bytes.sizeBytes());
        System.arraycopy(bytes.array(), 0, array, length, bytes.sizeBytes());
        length += bytes.sizeBytes();
        return this;
    }

    /** As {@link #writeBytes}, for the remaining bytes of a buffer, which stays as it is. */
    void writeBuffer(ByteBuffer bytes) {
        int count = bytes.remaining();
        writeSize(count);
        reserve(count);
        bytes.get(bytes.position(), array, length, count);
        length += count;
    }

    /** Appends zeros until there are at least that many bytes. */
    public ByteWriter padTo(int sizeBytes) {
        reserve(sizeBytes - length);
        length = Math.max(length, sizeBytes);
        return this;
    }

    /** Returns the bytes without a copy. */
    ByteBuffer toBuffer() {
        return ByteBuffer.wrap(array, 0, length);
    }

    public Bytes toBytes() {
        return Bytes.wrap(length == array.length ? array : Arrays.copyOf(array, length));
    }

    private void reserve(int more) {
        if (length + more > array.length) {
            array = Arrays.copyOf(array, Math.max(length + more, array.length * 2));
        }
    }
}
