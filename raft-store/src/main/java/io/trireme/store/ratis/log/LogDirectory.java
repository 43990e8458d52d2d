package io.trireme.store.ratis.log;

import com.google.common.io.MoreFiles;

import io.trireme.common.io.Durable;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** The log's directory on a real file system. */
public record LogDirectory(Path path) implements LogDisk {
    /** The log's directory within Ratis' directory of a group. */
    public static LogDirectory of(Path group) {
        return new LogDirectory(group.resolve("current"));
    }

    @Override
    public List<String> names() throws IOException {
        return MoreFiles.listFiles(path).stream()
                .map(file -> file.getFileName().toString())
                .toList();
    }

    @Override
    public byte[] read(String name) throws IOException {
        return Files.readAllBytes(path.resolve(name));
    }

    @Override
    public File open(String name) throws IOException {
        return new OpenFile(
                new RandomAccessFile(path.resolve(name).toFile(), "rw"), new ReentrantLock());
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(path.resolve(from), path.resolve(to));
    }

    @Override
    public void delete(String name) throws IOException {
        Files.delete(path.resolve(name));
    }

    @Override
    public void syncNames() throws IOException {
        Durable.sync(path);
    }

    /** Reads avoid the file's channel: Ratis interrupts its readers, which would close it. */
    private record OpenFile(RandomAccessFile file, Lock pointer) implements File {
        @Override
        public byte[] read(int position, int length) throws IOException {
            var bytes = new byte[length];
            pointer.lock();
            try {
                file.seek(position);
                file.readFully(bytes);
                return bytes;
            } finally {
                pointer.unlock();
            }
        }

        @Override
        public void write(int position, byte[] bytes, int length) throws IOException {
            pointer.lock();
            try {
                file.seek(position);
                file.write(bytes, 0, length);
            } finally {
                pointer.unlock();
            }
        }

        @Override
        public void truncate(int length) throws IOException {
            file.setLength(length);
        }

        @Override
        public void sync() throws IOException {
            file.getChannel().force(false);
        }

        /** Waits for a reader, whose descriptor could otherwise become another file's. */
        @Override
        public void close() throws IOException {
            pointer.lock();
            try {
                file.close();
            } finally {
                pointer.unlock();
            }
        }
    }
}
