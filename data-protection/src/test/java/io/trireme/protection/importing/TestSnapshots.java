package io.trireme.protection.importing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;

import io.trireme.store.etcd.wire.KeyValue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** A writer of small etcd snapshots, in the layout that {@link BoltFile} describes. */
final class TestSnapshots {
    static final int PAGE_BYTES = 1024;

    /** The position of the leaf page that has the versions of the keys. */
    static final int LEAF = 4 * PAGE_BYTES;

    private static final int PAGES = 5;
    private static final int MAGIC = 0xED0CDAED;

    private TestSnapshots() {}

    /** A database in which {@code a} and {@code b} were put, and then {@code a} was deleted. */
    static byte[] database() {
        var file = ByteBuffer.allocate(PAGES * PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (int id = 0; id < 2; id++) {
            file.position(id * PAGE_BYTES).put(header(id, 4, 0));
            file.putInt(MAGIC).putInt(2).putInt(PAGE_BYTES).putInt(0);
            file.putLong(2).putLong(0).putLong(-1).putLong(PAGES).putLong(id);
        }
        byte[] keys = buffer(16).putLong(3).array();
        byte[] meta =
                Bytes.concat(new byte[16], leaf(0, text("finishedCompactRev"), revision(1, "")));
        file.put(2 * PAGE_BYTES, leaf(2, text("key"), keys, text("meta"), meta));
        file.position(3 * PAGE_BYTES).put(header(3, 1, 1)).putInt(16).putInt(17);
        file.putLong(LEAF / PAGE_BYTES).put(revision(2, ""));
        file.put(
                LEAF,
                leaf(
                        LEAF / PAGE_BYTES,
                        revision(2, ""),
                        version("a", 2),
                        revision(3, ""),
                        version("b", 3),
                        revision(4, "t"),
                        version("a", 0)));
        return withChecksums(file.array());
    }

    /** Corrects the checksums of the meta pages. */
    static byte[] withChecksums(byte[] file) {
        for (int at = 16; at < 2 * PAGE_BYTES && at + 64 <= file.length; at += PAGE_BYTES) {
            long checksum = 0xcbf29ce484222325L;
            for (int i = at; i < at + 56; i++) {
                checksum = (checksum ^ (file[i] & 0xff)) * 0x100000001b3L;
            }
            var bytes = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
            if (bytes.getInt(at) == MAGIC) {
                bytes.putLong(at + 56, checksum);
            }
        }
        return file;
    }

    static byte[] zip(byte[] file) throws IOException {
        var out = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(out)) {
            var entry = new ZipEntry("snapshot");
            entry.setComment("comment");
            zip.putNextEntry(entry);
            zip.write(file);
        }
        return out.toByteArray();
    }

    /** Reads a snapshot's keys, and leaves no file behind. */
    static List<String> keys(byte[] snapshot, Path directory) throws IOException {
        Path work = Files.createDirectory(directory.resolve("work"));
        try {
            var keys = new ArrayList<String>();
            new SnapshotFile(Files.write(work.resolve("db"), snapshot))
                    .forEach(work, entry -> keys.add(entry.key().toUtf8()));
            return keys;
        } finally {
            MoreFiles.deleteRecursively(work, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    private static byte[] leaf(long id, byte[]... keysAndValues) {
        var table = ByteBuffer.allocate(8 * keysAndValues.length).order(ByteOrder.LITTLE_ENDIAN);
        int next = table.capacity();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            int keyBytes = keysAndValues[i].length;
            int valueBytes = keysAndValues[i + 1].length;
            table.putInt(0).putInt(next - 8 * i).putInt(keyBytes).putInt(valueBytes);
            next += keyBytes + valueBytes;
        }
        return Bytes.concat(
                header(id, 2, keysAndValues.length / 2),
                table.array(),
                Bytes.concat(keysAndValues));
    }

    private static byte[] header(long id, int flags, int count) {
        return buffer(16).putLong(id).putShort((short) flags).putShort((short) count).array();
    }

    private static byte[] revision(long main, String suffix) {
        return Bytes.concat(
                ByteBuffer.allocate(17).putLong(main).put(text("_")).array(), text(suffix));
    }

    private static byte[] version(String key, long revision) {
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setCreateRevision(revision)
                .setModRevision(revision)
                .setVersion(Long.signum(revision))
                .build()
                .toByteArray();
    }

    private static byte[] text(String text) {
        return text.getBytes(UTF_8);
    }

    private static ByteBuffer buffer(int sizeBytes) {
        return ByteBuffer.allocate(sizeBytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
