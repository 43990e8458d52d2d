package io.trireme.store.ratis.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * RocksDB's list of its files, as a power cut can leave it. RocksDB takes that for corruption. The
 * state is then rebuilt from the checkpoint and the log, so mistaking damage for it loses nothing.
 */
public final class RocksManifest {
    /** No record crosses the end of a block. */
    private static final int BLOCK_BYTES = 32 << 10;

    /** A masked CRC-32C of the type and data (4 bytes), the data's length (2) and the type (1). */
    private static final int HEADER_BYTES = 7;

    private RocksManifest() {}

    /** Whether a power cut interrupted an append to the manifest, or its replacement. */
    public static boolean isTorn(Path database) throws IOException {
        Path current = database.resolve("CURRENT");
        if (Files.notExists(current)) {
            return false;
        }
        String name = Files.readString(current, StandardCharsets.ISO_8859_1).strip();
        if (!name.matches("MANIFEST-\\d+")) {
            return false;
        }
        Path manifest = database.resolve(name);
        return Files.exists(manifest)
                ? hasTornRecord(Files.readAllBytes(manifest))
                : wasBeingCreated(database);
    }

    /** RocksDB points CURRENT at a new manifest before it syncs the directory. */
    private static boolean wasBeingCreated(Path database) throws IOException {
        List<String> names =
                DataFolder.list(database).stream()
                        .map(file -> file.getFileName().toString())
                        .toList();
        return names.stream().anyMatch(name -> name.startsWith("MANIFEST-"))
                || names.stream().noneMatch(name -> name.endsWith(".sst"));
    }

    private static boolean hasTornRecord(byte[] bytes) {
        var fields = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        int start = 0;
        while (start + HEADER_BYTES <= bytes.length) {
            int data = start + HEADER_BYTES;
            int end = data + Short.toUnsignedInt(fields.getShort(start + Integer.BYTES));
            if (end > bytes.length || fields.getInt(start) != checksum(bytes, data - 1, end)) {
                return Sectors.anyUnwritten(bytes, start, end);
            }
            int restOfBlock = BLOCK_BYTES - end % BLOCK_BYTES;
            start = restOfBlock < HEADER_BYTES ? end + restOfBlock : end;
        }
        return false;
    }

    private static int checksum(byte[] bytes, int from, int to) {
        var crc = new CRC32C();
        crc.update(bytes, from, to - from);
        return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
    }
}
