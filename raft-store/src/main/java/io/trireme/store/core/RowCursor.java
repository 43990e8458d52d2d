package io.trireme.store.core;

import io.trireme.store.Bytes;

import java.util.Arrays;

/** An iterator over rows. It is before the first row until {@link #next} is called. */
public interface RowCursor extends AutoCloseable {
    /** Moves to the next row; false if there is none. */
    boolean next();

    Bytes row();

    Bytes value();

    /** At most this many bytes from the start of the value. The rest is not copied. */
    default Bytes valueStart(int bytesMax) {
        byte[] value = value().array();
        return Bytes.wrap(Arrays.copyOf(value, Math.min(bytesMax, value.length)));
    }

    @Override
    void close();
}
