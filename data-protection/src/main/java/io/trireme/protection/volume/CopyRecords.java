package io.trireme.protection.volume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.google.common.io.ByteSource;

import io.trireme.protection.archive.FileTree;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The servers' records of copies. They are in the bucket, so that a cluster that is restored to an
 * earlier moment knows the later copies too. A record's name says all, so one listing reads them:
 *
 * <pre>
 * ARCHIVE/volumes/records/VOLUME/KEY-HOLDER/created
 * ARCHIVE/volumes/records/VOLUME/KEY-HOLDER/MILLIS-SNAPSHOT-BYTES[-NUMBER]
 * ARCHIVE/volumes/records/VOLUME/KEY-HOLDER/deleted-MILLIS
 * </pre>
 *
 * The content is the claim's name, for a user without a cluster.
 */
public record CopyRecords(FileTree files) {
    private static final String DIRECTORY = "/volumes/records/";
    private static final String CREATED = "created";
    private static final String DELETED = "deleted-";
    private static final Pattern NAME =
            Pattern.compile(
                    Repository.PATH
                            + "/(?:created|deleted-(?<deleted>\\d{1,15})"
                            + "|(?<time>\\d{1,15})-(?<snapshot>[0-9a-f]{64})-(?<bytes>\\d{1,18})(?:-(?<number>\\d{1,18}))?)");

    /**
     * The content of the records.
     *
     * @param copies oldest first
     * @param deleted since when a repository's volume is known to be gone
     */
    public record Listing(
            Set<Repository> repositories, List<Copy> copies, Map<Repository, Instant> deleted) {}

    /** Groups copies by their volumes, each oldest first. */
    public static SortedMap<String, List<Copy>> byVolume(Stream<Copy> copies) {
        return copies.sorted(Copy.OLDEST_FIRST)
                .collect(
                        Collectors.groupingBy(
                                copy -> copy.repository().volume(),
                                TreeMap::new,
                                Collectors.toList()));
    }

    /** Reads the records of all archives. */
    public Listing list() throws IOException {
        return list(files.directories(), "");
    }

    /** Reads the records of one volume in one archive. */
    Listing list(String archive, String volume) throws IOException {
        return list(List.of(archive), volume + "/");
    }

    Listing list(List<String> archives, String below) throws IOException {
        var repositories = new LinkedHashSet<Repository>();
        var copies = new ArrayList<Copy>();
        var deleted = new HashMap<Repository, Instant>();
        for (String archive :
                archives.stream().filter(one -> one.startsWith("trireme-")).toList()) {
            for (String name : files.listBelow(archive + DIRECTORY + below).keySet()) {
                Matcher parts = NAME.matcher(archive + "/volumes/" + below + name);
                if (!parts.matches()) {
                    continue;
                }
                var repository = Repository.of(parts);
                repositories.add(repository);
                if (parts.group("deleted") != null) {
                    deleted.put(repository, timeOf(parts.group("deleted")));
                } else if (parts.group("time") != null) {
                    copies.add(
                            new Copy(
                                    repository,
                                    timeOf(parts.group("time")),
                                    parts.group("snapshot"),
                                    Long.parseLong(parts.group("bytes")),
                                    Long.parseLong(
                                            requireNonNullElse(parts.group("number"), "0"))));
                }
            }
        }
        copies.sort(Copy.OLDEST_FIRST);
        return new Listing(repositories, copies, deleted);
    }

    private static Instant timeOf(String millis) {
        return Instant.ofEpochMilli(Long.parseLong(millis));
    }

    void addRepository(Repository repository, String claim) throws IOException {
        write(path(repository, CREATED), claim);
    }

    void add(Copy copy, String claim) throws IOException {
        write(path(copy), claim);
    }

    void remove(Copy copy) throws IOException {
        files.delete(path(copy));
    }

    void markDeleted(Repository repository, Instant now) throws IOException {
        write(path(repository, DELETED + now.toEpochMilli()), "");
    }

    void unmarkDeleted(Repository repository, Instant since) throws IOException {
        files.delete(path(repository, DELETED + since.toEpochMilli()));
    }

    /** Deletes a repository without copies. Its records go last, so that this is repeated. */
    void removeRepository(Repository repository) throws IOException {
        files.delete(repository.path() + "/config");
        for (String directory : List.of(repository.path() + "/", path(repository, ""))) {
            for (String name : files.listBelow(directory).keySet()) {
                files.delete(directory + name);
            }
        }
    }

    private void write(String path, String claim) throws IOException {
        files.write(path, ByteSource.wrap((claim + "\n").getBytes(UTF_8)));
    }

    private static String path(Copy copy) {
        return path(
                copy.repository(),
                copy.time().toEpochMilli()
                        + "-"
                        + copy.snapshot()
                        + "-"
                        + copy.sizeBytes()
                        + (copy.number() == 0 ? "" : "-" + copy.number()));
    }

    private static String path(Repository repository, String name) {
        return repository.archive() + DIRECTORY + repository.name() + "/" + name;
    }
}
