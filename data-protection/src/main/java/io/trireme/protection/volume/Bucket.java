package io.trireme.protection.volume;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.protection.archive.FileTree;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** A server's connection to the place of its off-site archive. Any thread may use it. */
final class Bucket implements AutoCloseable {
    private final Supplier<Optional<ArchiveUrl>> url;
    private final Supplier<Optional<String>> directory;
    private final Path pkiDir;

    /** A URL with other credentials adds an entry, because requests may still use the old one. */
    private final Map<ArchiveUrl, FileTree> opened = new ConcurrentHashMap<>();

    Bucket(Supplier<Optional<ArchiveUrl>> url, Supplier<Optional<String>> directory, Path pkiDir) {
        this.url = url;
        this.directory = directory;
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
        return directory.get();
    }

    CopyRecords records() throws IOException {
        return new CopyRecords(files());
    }

    /** The present recovery key, and then the retired ones. */
    RecoveryKeys keys() throws IOException {
        return RecoveryKeys.ofServer(pkiDir);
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
