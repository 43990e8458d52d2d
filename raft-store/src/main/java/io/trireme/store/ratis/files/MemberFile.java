package io.trireme.store.ratis.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.common.io.Durable;
import io.trireme.store.ClusterVersion;
import io.trireme.store.ratis.files.MemberRecord.Mark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The file {@code member}, which stores a {@link MemberRecord}.
 *
 * <p>Its first three lines name the format, the cluster and the member. The format follows the
 * cluster version, so a build that is too old rejects the directory before it opens anything else.
 * From {@link ClusterVersion#MEMBER_RECORD} on, each line of each mark follows behind the mark's
 * name, and then a checksum. Below that version each mark is a file of its own, as 0.4.0 reads it.
 */
final class MemberFile {
    static final String NAME = "member";

    private static final String PREFIX = "trireme-store ";
    private static final Pattern FORMAT = Pattern.compile(PREFIX + "([0-9]{1,9})\n");
    private static final Pattern CONTENT =
            Pattern.compile(FORMAT + "cluster (.*)\nmember (.*)\n((?s).*)", Pattern.UNIX_LINES);

    /** Format 4 is cluster version 1. Lower formats were never released. */
    private static final int FORMAT_OFFSET = 3;

    private MemberFile() {}

    /**
     * @throws DataFolderException if the file is damaged, or this build is too old for it
     */
    static MemberRecord read(Path directory) throws IOException {
        // In this order, since a conversion deletes them after it has written the file.
        SortedMap<Mark, String> markerFiles = readMarkerFiles(directory);
        String text = readText(directory.resolve(NAME));
        Matcher format = FORMAT.matcher(text);
        int version = format.lookingAt() ? Integer.parseInt(format.group(1)) - FORMAT_OFFSET : 0;
        if (version >= 1) {
            requireSupported(new ClusterVersion(version), directory);
        }
        Matcher content = CONTENT.matcher(text);
        if (version >= 1 && content.matches()) {
            String marks = content.group(4);
            var record =
                    new MemberRecord(
                            directory,
                            new ClusterVersion(version),
                            content.group(2),
                            content.group(3),
                            marks.isEmpty() ? markerFiles : parseMarks(marks));
            // Without marker files, a record that ends after three lines was cut off there.
            if (text.equals(encode(record)) || (marks.isEmpty() && !markerFiles.isEmpty())) {
                return record;
            }
        }
        throw new DataFolderException(
                "data directory %s has an unknown format, or its file 'member' is damaged"
                        .formatted(directory));
    }

    private static SortedMap<Mark, String> parseMarks(String lines) {
        var marks = new TreeMap<Mark, String>();
        for (String line : lines.split("\n", -1)) {
            for (Mark mark : Mark.values()) {
                if (line.startsWith(mark.key() + " ")) {
                    marks.merge(
                            mark,
                            line.substring(mark.key().length() + 1),
                            (before, next) -> before + "\n" + next);
                }
            }
        }
        return marks;
    }

    private static SortedMap<Mark, String> readMarkerFiles(Path directory) throws IOException {
        var marks = new TreeMap<Mark, String>();
        for (Mark mark : Mark.values()) {
            try {
                marks.put(mark, readText(directory.resolve(mark.key())).strip());
            } catch (NoSuchFileException _) {
                // The record has no such mark.
            }
        }
        return marks;
    }

    private static String readText(Path file) throws IOException {
        return new String(Files.readAllBytes(file), UTF_8);
    }

    /** The content of the file. */
    static String encode(MemberRecord record) {
        var text =
                new StringBuilder(PREFIX + (record.version().value() + FORMAT_OFFSET))
                        .append("\ncluster " + record.clusterId())
                        .append("\nmember " + record.member() + "\n");
        if (holdsMarks(record)) {
            record.marks()
                    .forEach((mark, lines) -> {
                        String key = mark.key() + " ";
                        text.append(key + lines.replace("\n", "\n" + key) + "\n");
                    });
            var crc = new CRC32C();
            crc.update(text.toString().getBytes(UTF_8));
            text.append("crc32c " + Long.toHexString(crc.getValue()) + "\n");
        }
        return text.toString();
    }

    private static boolean holdsMarks(MemberRecord record) {
        return record.version().isAtLeast(ClusterVersion.MEMBER_RECORD);
    }

    /** Durably replaces the stored record by another. */
    static void replace(MemberRecord before, MemberRecord after) throws IOException {
        Path directory = after.directory();
        if (!encode(after).equals(encode(before))) {
            Durable.write(directory.resolve(NAME), encode(after));
        }
        for (Mark mark : Mark.values()) {
            Path file = directory.resolve(mark.key());
            Optional<String> text = holdsMarks(after) ? Optional.empty() : after.find(mark);
            if (text.isEmpty() && Files.deleteIfExists(file)) {
                Durable.sync(directory);
            } else if (text.isPresent() && !text.equals(before.find(mark))) {
                Durable.write(file, text.get() + "\n");
            }
        }
    }

    /**
     * @throws DataFolderException if this build is too old for that version
     */
    static void requireSupported(ClusterVersion version, Path directory) {
        if (!ClusterVersion.CURRENT.isAtLeast(version)) {
            throw new DataFolderException(
                    "this server is too old: data directory %s has cluster version %s, and this build supports up to %s; install the build that the other servers run"
                            .formatted(directory, version, ClusterVersion.CURRENT));
        }
    }
}
