package io.trireme.protection.importing;

import com.google.common.io.ByteStreams;

import io.trireme.config.ConfigException;
import io.trireme.store.KeyValue;

import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/** A file of {@code etcdctl snapshot save} or k3s, zipped or not, or a member's {@code snap/db}. */
record SnapshotFile(Path file) implements Source {
    private static final int SECTOR_BYTES = 512;
    private static final int HASH_BYTES = 32;
    private static final int BUFFER_BYTES = 1 << 16;

    @Override
    public Read forEach(Path work, Consumer<KeyValue> action) throws IOException {
        Path database = isZip() ? unzip(work.resolve("snapshot")) : file;
        try (var channel = FileChannel.open(database)) {
            var bolt = new BoltFile(channel, file.toString());
            long extra = channel.size() % SECTOR_BYTES;
            if (extra != 0 && (extra != HASH_BYTES || !hashMatches(database))) {
                throw new ConfigException(
                        file + " is truncated or damaged: it does not match its checksum");
            }
            return new Read(
                    EtcdSnapshot.forEach(bolt, work, action),
                    Optional.of(
                                    "the file has no checksum, so not all damage can be detected; prefer `etcdctl snapshot save`")
                            .filter(_ -> extra == 0));
        }
    }

    /** Also rejects the files that are easily mistaken for a snapshot. */
    private boolean isZip() throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new ConfigException(
                    Files.isDirectory(file)
                            ? file + " is a directory; etcd's data is in member/snap/db"
                            : "there is no file " + file);
        }
        String head;
        try (var in = Files.newInputStream(file)) {
            head = new String(in.readNBytes(16), StandardCharsets.ISO_8859_1);
        }
        if (head.startsWith("SQLite format")) {
            throw new ConfigException(
                    file
                            + " is an SQLite database; restart k3s with --cluster-init, which moves it to etcd, and run `k3s etcd-snapshot save`");
        }
        if (head.startsWith("TRIREME-BACKUP")) {
            throw new ConfigException(
                    file + " is a Trireme backup; use `init --restore` or `backup restore`");
        }
        if (head.startsWith("\u001f\u008b")) {
            throw new ConfigException(file + " is compressed with gzip; decompress it first");
        }
        return head.startsWith("PK");
    }

    private Path unzip(Path target) throws IOException {
        try (var zip = new ZipFile(file.toFile())) {
            List<? extends ZipEntry> entries =
                    zip.stream().filter(entry -> !entry.isDirectory()).limit(2).toList();
            if (entries.size() != 1) {
                throw new ConfigException(file + " must contain exactly one file, the snapshot");
            }
            ZipEntry entry = entries.getFirst();
            if (entry.getSize() > Files.getFileStore(target.getParent()).getUsableSpace()) {
                throw new ConfigException(
                        "%s has no space for the %d bytes in %s"
                                .formatted(target.getParent(), entry.getSize(), file));
            }
            var crc = new CRC32();
            try (var in = zip.getInputStream(entry);
                    var out = Files.newOutputStream(target)) {
                ByteStreams.limit(new CheckedInputStream(in, crc), entry.getSize()).transferTo(out);
            }
            if (crc.getValue() != entry.getCrc() || Files.size(target) != entry.getSize()) {
                throw new ZipException("wrong checksum or size");
            }
            return target;
        } catch (ZipException | EOFException e) {
            throw new ConfigException(file + " is truncated or damaged: " + e.getMessage(), e);
        }
    }

    private static boolean hashMatches(Path database) throws IOException {
        try (var in = Files.newInputStream(database)) {
            var digest = MessageDigest.getInstance("SHA-256");
            for (long rest = Files.size(database) - HASH_BYTES; rest > 0; rest -= BUFFER_BYTES) {
                digest.update(in.readNBytes((int) Math.min(rest, BUFFER_BYTES)));
            }
            return Arrays.equals(digest.digest(), in.readNBytes(HASH_BYTES));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
