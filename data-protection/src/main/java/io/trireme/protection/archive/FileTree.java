package io.trireme.protection.archive;

import com.google.common.io.ByteSource;

import io.trireme.config.ArchiveUrl;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;

/** The files below {@code archive-url}, by their paths. A file is whole or absent. Thread-safe. */
public interface FileTree extends AutoCloseable {
    /** A file's content, or a part of it. */
    record Part(InputStream content, long sizeBytes) {}

    /** Contacts nothing yet. */
    static FileTree open(ArchiveUrl url) throws IOException {
        return switch (url) {
            case ArchiveUrl.Directory(Path path) -> new DirectoryTree(path);
            case ArchiveUrl.S3 bucket -> S3Storage.open(bucket);
        };
    }

    /** The directories at the top. */
    List<String> directories() throws IOException;

    /**
     * The sizes of all files below a directory, by their paths within it.
     *
     * @param directory ends with a slash
     */
    SortedMap<String, Long> listBelow(String directory) throws IOException;

    /**
     * @param last the offset of the last byte; the part ends earlier if the file does
     * @throws NoSuchFileException if the file is missing
     */
    Part read(String path, long first, OptionalLong last) throws IOException;

    /** Creates or replaces a file, which must be in a directory. */
    void write(String path, ByteSource content) throws IOException;

    void delete(String path) throws IOException;

    @Override
    void close();
}
