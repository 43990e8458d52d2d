package io.trireme.protection.volume;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.ByteSource;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.pki.RetiredKey;
import io.trireme.protection.archive.Archive;
import io.trireme.protection.archive.FileTree;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A server's connection to the place of its off-site archive. Any thread may use it. */
final class Bucket implements AutoCloseable {
    private static final String TASK = "/task";

    private final Supplier<Optional<ArchiveUrl>> url;
    private final Supplier<Optional<Archive.Directories>> directories;
    private final Path pkiDir;

    /** Each change of the URL adds an entry, because requests may still use the old one. */
    private final Map<ArchiveUrl, FileTree> opened = new ConcurrentHashMap<>();

    Bucket(
            Supplier<Optional<ArchiveUrl>> url,
            Supplier<Optional<Archive.Directories>> directories,
            Path pkiDir) {
        this.url = url;
        this.directories = directories;
        this.pkiDir = pkiDir;
    }

    boolean isSet() {
        return url.get().isPresent();
    }

    FileTree files() throws IOException {
        ArchiveUrl present = url.get().orElseThrow(() -> new IOException("archive-url is not set"));
        if (!opened.containsKey(present)) {
            FileTree files = FileTree.open(present);
            if (opened.putIfAbsent(present, files) != null) {
                files.close();
            }
        }
        return opened.get(present);
    }

    /** The directory of this cluster's archive; empty before its first upload. */
    Optional<String> findOwnArchive() {
        return directories.get().flatMap(Archive.Directories::own);
    }

    /** The records of this history. Those of a drill or a clone name the same volumes. */
    CopyRecords.Listing list() throws IOException {
        return list("");
    }

    /**
     * Records a copy as its volume's newest, unless an earlier attempt has, and returns it with its
     * number.
     */
    Copy addNewest(Copy copy, String claim) throws IOException {
        List<Copy> earlier = list(copy.repository().volume() + "/").copies();
        for (Copy recorded : earlier) {
            if (recorded.snapshot().equals(copy.snapshot())) {
                return recorded;
            }
        }
        long number = earlier.isEmpty() ? 1 : earlier.getLast().number() + 1;
        var numbered =
                new Copy(copy.repository(), copy.time(), copy.snapshot(), copy.sizeBytes(), number);
        records().add(numbered, claim);
        return numbered;
    }

    private CopyRecords.Listing list(String below) throws IOException {
        Archive.Directories history =
                directories
                        .get()
                        .orElseThrow(
                                () -> new IOException("the off-site archive has not begun yet"));
        var archives = Stream.concat(history.former().stream(), history.own().stream()).toList();
        CopyRecords.Listing all = records().list(archives, below);
        List<Copy> copies =
                all.copies().stream()
                        .filter(copy ->
                                history.own().equals(Optional.of(copy.repository().archive()))
                                        || history.began().filter(copy.time()::isAfter).isEmpty())
                        .toList();
        return new CopyRecords.Listing(all.repositories(), copies, all.deleted());
    }

    /** Records which task may append to a repository in the present place. */
    void admit(Repository repository, String task) throws IOException {
        files().write(repository.path() + TASK, ByteSource.wrap(task.getBytes(UTF_8)));
    }

    /**
     * Whether a task has begun in this place. One that went on after {@code archive-url} has moved
     * would split its files between two places, and damage the repository in both.
     */
    static boolean admits(FileTree files, Repository repository, String task) throws IOException {
        try (var in = files.read(repository.path() + TASK, 0, OptionalLong.empty()).content()) {
            return new String(in.readAllBytes(), UTF_8).equals(task);
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    CopyRecords records() throws IOException {
        return new CopyRecords(files());
    }

    /** The present recovery key, and the retired ones that are intact. */
    RecoveryKeys keys() throws IOException {
        var keys = new ArrayList<>(List.of(presentKey()));
        RetiredKey.readAll(pkiDir)
                .forEach(key -> keys.add(RecoveryKey.parse(key.text(), "a retired key")));
        return new RecoveryKeys(keys);
    }

    RecoveryKey presentKey() throws IOException {
        return RecoveryKeys.findCurrent(pkiDir)
                .orElseThrow(() -> new IOException("the server has no recovery key"));
    }

    LocalRestic restic() throws IOException {
        return new LocalRestic(files(), keys());
    }

    @Override
    public void close() {
        opened.values().forEach(FileTree::close);
    }
}
