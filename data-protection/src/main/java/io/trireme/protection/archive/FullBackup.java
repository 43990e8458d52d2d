package io.trireme.protection.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.store.Backup;
import io.trireme.store.LeaseId;
import io.trireme.store.backup.BackupFileException;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.backup.BackupSummary;
import io.trireme.store.core.AuthRows;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipException;

/** The file of a full backup: a header line, the backup's size, and the backup compressed. */
final class FullBackup {
    private static final byte[] HEADER = "trireme-archive-full 1\n".getBytes(UTF_8);
    private static final int BUFFER_BYTES = 1 << 16;

    private FullBackup() {}

    /** A reader of a backup's keys alone. */
    interface Keys extends BackupReader.Content {
        @Override
        default void lease(LeaseId id, long ttlSeconds) {}

        @Override
        default void auth(AuthRows.SavedRow saved) {}
    }

    static void write(Backup backup, OutputStream out) throws IOException {
        out.write(HEADER);
        new DataOutputStream(out).writeLong(backup.sizeBytes());
        try (var deflater = new SelectiveDeflater(out)) {
            InputStream in = backup.content();
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count; (count = in.readNBytes(buffer, 0, buffer.length)) > 0; ) {
                deflater.write(buffer, count);
            }
            deflater.finish();
        }
    }

    /** The uncompressed size that a file states, unverified. */
    static long plainBytes(Path file) throws IOException {
        try (var in = new DataInputStream(Files.newInputStream(file))) {
            in.skipNBytes(HEADER.length);
            return in.readLong();
        }
    }

    /** Reads and verifies a file, and closes the stream. */
    static BackupSummary read(String name, InputStream stream, BackupReader.Content content)
            throws IOException {
        try (stream;
                var inflater = new Inflater()) {
            DamagedFileException.requireHeader(name, HEADER, stream.readNBytes(HEADER.length));
            long sizeBytes = new DataInputStream(stream).readLong();
            return BackupReader.read(
                    Path.of(name),
                    new InflaterInputStream(stream, inflater, BUFFER_BYTES),
                    sizeBytes,
                    content);
        } catch (EOFException | ZipException _) {
            throw new DamagedFileException(name);
        } catch (BackupFileException e) {
            throw new DamagedFileException(name, e.getMessage().substring(name.length() + 1));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
