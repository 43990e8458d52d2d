package io.trireme.protection.archive;

import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.core.ByteWriter;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The encoder of blocks. It reuses its buffer and does not gather large values first, so they cause
 * no garbage. One thread at a time.
 */
final class BlockEncoder {
    private static final int GATHERED_BYTES_MAX = 16 << 10;
    private static final int KEPT_BYTES_MAX = 4 << 20;

    /** An estimate for the revisions, lease and length before each value. */
    private static final int NUMBERS_BYTES = 48;

    private Buffer out = new Buffer();

    private static final class Buffer extends ByteArrayOutputStream {
        ByteBuffer from(int start) {
            return ByteBuffer.wrap(buf, start, count - start);
        }
    }

    /** Returns a whole block at the start of an array, which the next call overwrites. */
    ByteBuffer encode(long after, long last, Instant time, List<ArchivedChange> changes)
            throws IOException {
        out.reset();
        out.write(new byte[Block.HEADER_BYTES]);
        Block.Part keys = append(List.of(keys(after, time, changes)));
        Block.Part values = append(values(changes));
        ByteBuffer block =
                out.from(0)
                        .put(
                                0,
                                new Block(after, last, time, changes.size(), keys, values)
                                        .header());
        if (block.capacity() > Math.min(KEPT_BYTES_MAX, 4L * block.limit())) {
            out = new Buffer();
        }
        return block;
    }

    private static Bytes keys(long after, Instant time, List<ArchivedChange> changes) {
        var keys = new ByteWriter(64 * changes.size());
        for (ArchivedChange archived : changes) {
            keys.writeBytes(archived.change().key())
                    .writeSize(archived.revision() - after)
                    .writeSize(time.toEpochMilli() - archived.change().time().toEpochMilli());
        }
        return keys.toBytes();
    }

    private static List<Bytes> values(List<ArchivedChange> changes) {
        var pieces = new ArrayList<Bytes>();
        var gathered = new ByteWriter(gatheredBytes(changes));
        for (ArchivedChange archived : changes) {
            Optional<KeyValue> entry = archived.change().entry();
            gathered.writeByte(entry.isPresent() ? 1 : 0).writeSize(archived.leaseSeconds());
            if (entry.isEmpty()) {
                continue;
            }
            Bytes value = entry.get().value();
            ArchivedChange.writeNumbers(gathered, entry.get());
            if (value.sizeBytes() <= GATHERED_BYTES_MAX) {
                gathered.writeBytes(value);
            } else {
                pieces.add(gathered.writeSize(value.sizeBytes()).toBytes());
                pieces.add(value);
                gathered = new ByteWriter(1024);
            }
        }
        pieces.add(gathered.toBytes());
        return pieces;
    }

    private static int gatheredBytes(List<ArchivedChange> changes) {
        int bytes = 0;
        for (ArchivedChange archived : changes) {
            Optional<KeyValue> entry = archived.change().entry();
            int value = entry.isPresent() ? entry.get().value().sizeBytes() : 0;
            bytes += NUMBERS_BYTES + (value <= GATHERED_BYTES_MAX ? value : 0);
        }
        return bytes;
    }

    private Block.Part append(List<Bytes> pieces) throws IOException {
        int start = out.size();
        int plainBytes = 0;
        try (var deflater = new SelectiveDeflater(out)) {
            for (Bytes piece : pieces) {
                deflater.write(piece.array(), piece.sizeBytes());
                plainBytes += piece.sizeBytes();
            }
            deflater.finish();
        }
        return new Block.Part(out.size() - start, plainBytes, Block.crc(out.from(start)));
    }
}
