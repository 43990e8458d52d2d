package io.trireme.protection.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.config.pki.RecoveryKeys;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The place of an off-site file in its writer's history. A segment has it behind its last block,
 * where readers of changes never look. A full backup has it in a file of its own. Release 0.3.0
 * wrote none.
 *
 * @param files the files that the writer built on: the end of its chain, and the secrets for the
 *     new revisions, oldest first
 * @param position the store's position, no earlier than the file's last change
 */
record Link(List<ArchiveFile> files, String position) {
    private static final String FILES = "\ntrireme-builds-on ";
    private static final String POSITION = "\ntrireme-position ";

    /** Empty if the file has none, is damaged, or is sealed with another key. */
    static Optional<Link> find(ArchiveSource source, ArchiveFile data, RecoveryKeys keys)
            throws IOException {
        return source.findContent(data.isSegment() ? data : fileOf(data, 0), keys)
                .flatMap(Link::parse);
    }

    static ArchiveFile fileOf(ArchiveFile full, long sizeBytes) {
        return new ArchiveFile(
                ArchiveFile.Kind.LINK, full.after(), full.last(), full.time(), sizeBytes);
    }

    static Optional<Link> parse(byte[] content) {
        String text = new String(content, ISO_8859_1);
        int end = text.lastIndexOf(POSITION);
        if (end < 0) {
            return Optional.empty();
        }
        int start = text.lastIndexOf(FILES, end);
        String names = start < 0 ? "" : text.substring(start + FILES.length(), end);
        return Optional.of(
                new Link(
                        Stream.of(names.split(" "))
                                .flatMap(name -> ArchiveFile.parse(name, 0).stream())
                                .toList(),
                        text.substring(end + POSITION.length())));
    }

    byte[] encode() {
        String names = files.stream().map(ArchiveFile::name).collect(Collectors.joining(" "));
        return (FILES + names + POSITION + position).getBytes(ISO_8859_1);
    }

    /** The end of the writer's chain; empty for a full backup that no segment had reached. */
    Optional<ArchiveFile> findPrevious() {
        return files.stream().filter(ArchiveFile::hasData).findFirst();
    }

    Optional<ArchiveFile> findSecrets(long revision) {
        return new Catalog(files).findSecrets(revision);
    }
}
