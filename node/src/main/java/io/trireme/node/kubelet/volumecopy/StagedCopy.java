package io.trireme.node.kubelet.volumecopy;

import io.trireme.node.kubelet.stats.DirectoryWalk;
import io.trireme.node.kubelet.stats.FsStats;
import io.trireme.node.linux.Commands;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A copy of a directory on the same node, which each round brings closer to the original. A round
 * removes what may be out of date, and has {@code cp} add what is missing. The copy is exact after
 * a round during which nothing wrote. One thread at a time.
 *
 * <p>A file is up to date if its change time precedes the last round. A write through a memory
 * mapping sets that time only if the page was clean, so a round begins with a sync.
 */
final class StagedCopy {
    /**
     * A pod can replace a directory by a link while {@code cp} is below it, so {@code cp} sees the
     * volume and its copy through mounts that follow no link. These also hide the mounts in the
     * volume.
     */
    private static final String COPY =
            """
            mount --bind -o ro,nosymfollow "$1" "$1"
            mount --bind -o nosymfollow "${2%/*}" "${2%/*}"
            findmnt -no OPTIONS -M "$1" | grep -q nosymfollow || { echo "Linux 5.10 or later is needed" >&2; exit 2; }
            exec cp --archive --update --reflink=auto --no-target-directory "$1" "$2"
            """;

    /** A pod can make {@code cp} wait for ever, by replacing a file with a pipe. */
    private static final Duration LIMIT = Duration.ofMinutes(10);

    private static final long BYTES_PER_SECOND_MIN = 4 << 20;
    private static final int OUTPUT_BYTES_MAX = 1 << 26;

    /** Some file systems record times in whole seconds. */
    private static final Duration TIME_PRECISION = Duration.ofSeconds(2);

    private static final String ATTRIBUTES = "unix:ino,nlink,ctime,size,lastModifiedTime";

    /**
     * The original before a round.
     *
     * @param directories their inode numbers, because a renamed directory's files keep their times
     * @param sizeBytes without holes
     */
    record Survey(Instant since, Map<Path, Object> directories, long sizeBytes) {}

    private interface Visitor {
        void visit(Path entry, BasicFileAttributes attributes) throws IOException;
    }

    private final Path original;
    private final Path copy;
    private final Commands commands = new Commands(List.of(), Map.of(), OUTPUT_BYTES_MAX);
    private Optional<Survey> last = Optional.empty();

    /**
     * @param copy does not exist yet
     */
    StagedCopy(Path original, Path copy) {
        this.original = original;
        this.copy = copy;
    }

    /** Begins a round. Writes that are under way must have ended before {@link #approach}. */
    Survey survey() throws IOException, InterruptedException {
        Instant since = Instant.now().minus(TIME_PRECISION);
        commands.run(List.of("sync", "--file-system", original.toString()), "", LIMIT);
        var directories = new HashMap<Path, Object>();
        walkOriginal((entry, attributes) -> {
            if (attributes.isDirectory()) {
                findStatus(entry).ifPresent(status -> directories.put(entry, status.get("ino")));
            }
        });
        long sizeBytes = DirectoryWalk.measure(original, since).map(FsStats::usedBytes).orElse(0L);
        return new Survey(since, directories, sizeBytes);
    }

    /** Copies while pods write. Files vanish meanwhile, so only the last round judges errors. */
    void approach(Survey survey) throws IOException, InterruptedException {
        var _ = copyChanges(LIMIT.plusSeconds(survey.sizeBytes() / BYTES_PER_SECOND_MIN));
        last = Optional.of(survey);
    }

    /**
     * Completes the copy.
     *
     * @param pausedAt the change time of a file that was written once the pods were paused
     * @throws IOException also if something wrote to the original meanwhile
     */
    void finish(FileTime pausedAt) throws IOException, InterruptedException {
        Commands.Result result = copyChanges(LIMIT);
        if (result.exitCode() != 0) {
            throw Commands.failure(List.of("cp"), result);
        }
        walkOriginal((entry, _) -> {
            var changed = (FileTime) findStatus(entry).orElseThrow(this::changed).get("ctime");
            // A later time than the present one is from before the clock was set back.
            if (changed.compareTo(pausedAt) > 0 && !changed.toInstant().isAfter(Instant.now())) {
                throw changed();
            }
        });
    }

    private IOException changed() {
        return new IOException(
                "the copy is not consistent: something that is not paused wrote to " + original);
    }

    private Commands.Result copyChanges(Duration limit) throws IOException, InterruptedException {
        if (last.isPresent() && Files.exists(copy)) {
            removeOutdated(last.get());
        }
        return commands.execute(
                List.of(
                        "unshare",
                        "--mount",
                        "--propagation=slave",
                        "sh",
                        "-ec",
                        COPY,
                        "copy",
                        original.toString(),
                        copy.toString()),
                "",
                limit);
    }

    private void removeOutdated(Survey before) throws IOException {
        var outdated = new HashSet<Path>();
        Files.walkFileTree(
                copy,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(Path staged, BasicFileAttributes own) {
                        Path source = sourceOf(staged);
                        Object inode = before.directories().get(source);
                        if (outdated.contains(staged.getParent())
                                || !Files.isDirectory(source, LinkOption.NOFOLLOW_LINKS)
                                || findStatus(source)
                                        .filter(status -> status.get("ino").equals(inode))
                                        .isEmpty()) {
                            outdated.add(staged);
                        }
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path staged, BasicFileAttributes own)
                            throws IOException {
                        if (outdated.contains(staged.getParent())
                                || !isCurrent(staged, own, before.since())) {
                            Files.delete(staged);
                        }
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult postVisitDirectory(Path staged, IOException failure)
                            throws IOException {
                        if (failure != null) {
                            throw failure;
                        }
                        if (outdated.remove(staged)) {
                            Files.delete(staged);
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
    }

    /** Hard links are always copied again, because {@code cp} links only what one run copies. */
    private boolean isCurrent(Path staged, BasicFileAttributes own, Instant since) {
        return own.isRegularFile()
                && findStatus(sourceOf(staged))
                        .filter(status ->
                                ((FileTime) status.get("ctime")).toInstant().isBefore(since)
                                        && status.get("nlink").equals(1)
                                        && status.get("size").equals(own.size())
                                        && status.get("lastModifiedTime")
                                                .equals(own.lastModifiedTime()))
                        .isPresent();
    }

    private Path sourceOf(Path staged) {
        return original.resolve(copy.relativize(staged));
    }

    private static Optional<Map<String, Object>> findStatus(Path entry) {
        try {
            return Optional.of(Files.readAttributes(entry, ATTRIBUTES, LinkOption.NOFOLLOW_LINKS));
        } catch (IOException _) {
            // It, or a directory above it, was removed or replaced.
            return Optional.empty();
        }
    }

    private void walkOriginal(Visitor visitor) throws IOException {
        Files.walkFileTree(
                original,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path entry, BasicFileAttributes attributes) throws IOException {
                        return visitFile(entry, attributes);
                    }

                    @Override
                    public FileVisitResult visitFile(Path entry, BasicFileAttributes attributes)
                            throws IOException {
                        visitor.visit(entry, attributes);
                        return FileVisitResult.CONTINUE;
                    }

                    // A removal shows in the change time of the directory.
                    @Override
                    public FileVisitResult visitFileFailed(Path entry, IOException failure) {
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult postVisitDirectory(Path entry, IOException failure) {
                        return FileVisitResult.CONTINUE;
                    }
                });
    }
}
