package io.trireme.apiserver.audit;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;

/**
 * Appends events to a file, one per line. The file is opened for each batch, so other programs may
 * move or delete it. It is not synced.
 */
final class LogSink implements AuditSink {
    private final AuditConfig.Log config;
    private final Path file;
    private final RotatedLogs rotated;
    private boolean endsWithNewline;

    LogSink(AuditConfig.Log config, InstantSource clock) {
        this.config = config;
        this.file = config.path().toAbsolutePath();
        this.rotated = new RotatedLogs(config, clock);
    }

    /** Creates the file if it is missing, to find out early whether it can be written. */
    void check() throws IOException {
        if (!isStandardOutput() && !isSpecialFile()) {
            open().close();
        }
    }

    @Override
    public void write(List<byte[]> events) throws IOException {
        if (isStandardOutput()) {
            System.out.writeBytes(lines(events));
            if (System.out.checkError()) {
                throw new IOException("cannot write to standard output");
            }
        } else if (isSpecialFile()) {
            Files.write(file, lines(events), StandardOpenOption.WRITE);
        } else {
            for (int written = 0; written < events.size(); ) {
                written += append(events.subList(written, events.size()));
                if (written < events.size()) {
                    rotated.rotate();
                }
            }
        }
    }

    private boolean isStandardOutput() {
        return config.path().toString().equals("-");
    }

    /** A pipe or a device, which cannot be rotated. */
    private boolean isSpecialFile() {
        return Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
    }

    /** Appends the events that fit below the size limit, and returns their number. */
    private int append(List<byte[]> events) throws IOException {
        try (var channel = open()) {
            requireFreeSpace();
            endTornLine(channel);
            long start = channel.size();
            int count = countThatFits(events, start);
            try {
                var bytes = ByteBuffer.wrap(lines(events.subList(0, count)));
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
            } catch (IOException e) {
                // On a full disk the write may stop in the middle of a line.
                channel.truncate(start);
                throw e;
            }
            return count;
        }
    }

    /** At least one event goes into an empty file, however large it is. */
    private int countThatFits(List<byte[]> events, long start) {
        long size = start;
        for (int i = 0; i < events.size() && config.bytesMax() > 0; i++) {
            long next = size + events.get(i).length + 1;
            if (size > 0 && next > config.bytesMax()) {
                return i;
            }
            size = next;
        }
        return events.size();
    }

    private FileChannel open() throws IOException {
        if (!Files.isDirectory(file.getParent())) {
            Files.createDirectories(
                    file.getParent(),
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
        }
        return FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    private void requireFreeSpace() throws IOException {
        if (config.reserveBytes() > 0 && file.toFile().getUsableSpace() < config.reserveBytes()) {
            throw new IOException(
                    "the disk of %s has less than %d MiB free, which is left to the store"
                            .formatted(file, config.reserveBytes() >> 20));
        }
    }

    /** A crash may have left half a line, which must not swallow the next event. */
    private void endTornLine(FileChannel channel) throws IOException {
        if (!endsWithNewline && channel.size() > 0) {
            var last = ByteBuffer.allocate(1);
            try (var reader = FileChannel.open(file)) {
                if (reader.read(last, channel.size() - 1) == 1 && last.get(0) != '\n') {
                    channel.write(ByteBuffer.wrap(new byte[] {'\n'}));
                }
            }
        }
        endsWithNewline = true;
    }

    private static byte[] lines(List<byte[]> events) {
        var lines =
                new ByteArrayOutputStream(events.stream().mapToInt(json -> json.length + 1).sum());
        for (byte[] event : events) {
            lines.writeBytes(event);
            lines.write('\n');
        }
        return lines.toByteArray();
    }
}
