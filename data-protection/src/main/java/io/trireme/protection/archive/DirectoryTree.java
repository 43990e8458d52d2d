package io.trireme.protection.archive;

import com.google.common.io.ByteSource;
import com.google.common.io.MoreFiles;

import io.trireme.protection.volume.VolumeTask.Part;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** The files below a directory. That is never created: it may be a disk that is not mounted. */
record DirectoryTree(Path root) implements FileTree {
    @Override
    public List<String> directories() throws IOException {
        requireRoot();
        return new DirectoryStorage(root).directories();
    }

    private void requireRoot() throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException("there is no directory " + root);
        }
    }

    @Override
    public SortedMap<String, Long> listBelow(String directory) throws IOException {
        requireRoot();
        Path top = root.resolve(directory);
        var sizes = new TreeMap<String, Long>();
        Files.walkFileTree(
                top,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        sizes.put(top.relativize(file).toString(), attributes.size());
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException failure)
                            throws IOException {
                        if (failure instanceof NoSuchFileException) {
                            return FileVisitResult.CONTINUE;
                        }
                        throw failure;
                    }
                });
        return sizes;
    }

    @Override
    public Part read(String path, long first, OptionalLong last) throws IOException {
        requireRoot();
        Path file = root.resolve(path);
        long end = Math.min(Files.size(file) - 1, last.orElse(Long.MAX_VALUE));
        long sizeBytes = Math.max(0, end + 1 - first);
        return new Part(
                MoreFiles.asByteSource(file).slice(first, sizeBytes).openStream(), sizeBytes);
    }

    @Override
    public void write(String path, ByteSource content) throws IOException {
        String[] parts = path.split("/", 2);
        new DirectoryStorage(root.resolve(parts[0]))
                .write(parts[1], content.size(), content::openStream);
    }

    @Override
    public void delete(String path) throws IOException {
        Files.deleteIfExists(root.resolve(path));
    }

    @Override
    public void close() {}
}
