package io.trireme.protection.archive;

import io.trireme.config.ArchiveUrl;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A directory or a bucket's prefix. A file is there whole or not at all. Thread-safe. */
interface Storage extends AutoCloseable {
    /** Opens the same content again for each attempt. */
    interface Content {
        InputStream open() throws IOException;
    }

    /** Takes a listed file; returns false to stop. */
    interface Visitor {
        boolean visit(String name, long sizeBytes) throws IOException;
    }

    /** Opens the storage that an uploader writes to. */
    interface Opener {
        Storage open(ArchiveUrl url) throws IOException;
    }

    /** Contacts nothing yet. */
    static Storage open(ArchiveUrl url) throws IOException {
        return switch (url) {
            case ArchiveUrl.Directory(Path path) -> new DirectoryStorage(path);
            case ArchiveUrl.S3 bucket -> S3Storage.open(bucket);
        };
    }

    /** Visits the files whose names sort after a text, in order. */
    void list(String after, Visitor visitor) throws IOException;

    /**
     * The name of a segment that sorts after a text, and not the first of them if there are
     * several. It is asked before each upload, so it must be cheap.
     */
    Optional<String> findLaterSegment(String after) throws IOException;

    List<String> directories() throws IOException;

    /**
     * @throws NoSuchFileException if the file is missing
     */
    InputStream read(String name) throws IOException;

    /** The content may be opened several times, and must have the same bytes each time. */
    void write(String name, long sizeBytes, Content content) throws IOException;

    void delete(String name) throws IOException;

    /** Whether the last deletion only hid the file, as in a versioned bucket. */
    default boolean keepsDeletedFiles() {
        return false;
    }

    @Override
    void close();
}
