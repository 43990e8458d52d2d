package io.trireme.store.ratis.files;

import org.apache.ratis.util.PureJavaCrc32C;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The JDK's CRC-32C, which uses the processor's instruction, for the writer of Ratis' log. That
 * writer never calls {@code update(int)}, which is final. Ratis reads the log with its own code.
 */
final class LogChecksum extends PureJavaCrc32C {
    private final CRC32C crc;

    LogChecksum() {
        // The superclass' constructor calls reset().
        crc = new CRC32C();
        super();
    }

    @Override
    public void reset() {
        crc.reset();
    }

    @Override
    public void update(ByteBuffer bytes) {
        crc.update(bytes);
    }

    @Override
    public void update(byte[] bytes, int offset, int length) {
        crc.update(bytes, offset, length);
    }

    @Override
    public long getValue() {
        return crc.getValue();
    }
}
