package io.trireme.store.core;

import io.trireme.store.Bytes;

import java.util.Arrays;
import java.util.NoSuchElementException;

/** An iterator over rows. It is before the first row until {@link #next} is called. */
public interface RowCursor extends AutoCloseable {
    /** Has no rows. */
    RowCursor EMPTY =
            new RowCursor() {
                @Override
                public boolean next() {
                    return false;
                }

                @Override
                public Bytes row() {
                    throw new NoSuchElementException();
                }

                @Override
                public Bytes value() {
                    throw new NoSuchElementException();
                }

                @Override
                public void close() {}
            };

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
