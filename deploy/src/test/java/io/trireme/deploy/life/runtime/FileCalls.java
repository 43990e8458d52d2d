package io.trireme.deploy.life.runtime;

import java.io.FileDescriptor;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The replacements for changing files. The files are real, but nothing is synced, and a process may
 * crash after each change.
 */
public final class FileCalls {
    private static final String FILES = "java.nio.file.Files";
    private static final String CHANNEL = "java.nio.channels.FileChannel";
    private static final Map<FileChannel, Path> OPEN = new WeakHashMap<>();

    private FileCalls() {}

    private interface Change<T> {
        T make() throws IOException;
    }

    private static <T> T change(String verb, Path file, Change<T> change) throws IOException {
        if (!Scheduler.isInside()) {
            return change.make();
        }
        SimulatedProcess process = SimulatedProcess.current();
        process.requireAlive();
        if (!file.startsWith(Scheduler.current().directory())) {
            throw new AssertionError("simulated code must not change " + file);
        }
        T result = change.make();
        Scheduler.current().changed(file);
        process.wrote(verb + " " + file);
        return result;
    }

    private static <T> T fill(Path file, Change<T> change) throws IOException {
        if (!Scheduler.isInside()) {
            return change.make();
        }
        return change(
                "write",
                file,
                () -> {
                    SimulatedProcess.current().hardware().beforeWrite(file);
                    T result = change.make();
                    if (Files.exists(file)) {
                        Files.setLastModifiedTime(file, FileTime.from(SystemCalls.now()));
                    }
                    return result;
                });
    }

    private static String unique(String prefix) {
        return prefix + Scheduler.current().random().nextLong(Long.MAX_VALUE / 2, Long.MAX_VALUE);
    }

    @Replaces("java.nio.file.Path")
    public static Path of(String first, String... more) {
        return first.equals("/") && more.length == 0 && Scheduler.isInside()
                ? SimulatedProcess.current().hardware().root()
                : Path.of(first, more);
    }

    @Replaces(FILES)
    public static Path write(Path file, byte[] bytes, OpenOption... options) throws IOException {
        return fill(file, () -> Files.write(file, bytes, options));
    }

    @Replaces(FILES)
    public static Path writeString(Path file, CharSequence text, OpenOption... options)
            throws IOException {
        return fill(file, () -> Files.writeString(file, text, options));
    }

    @Replaces(FILES)
    public static OutputStream newOutputStream(Path file, OpenOption... options)
            throws IOException {
        return fill(file, () -> Files.newOutputStream(file, options));
    }

    @Replaces(FILES)
    public static Path copy(Path source, Path target, CopyOption... options) throws IOException {
        return change("copy to", target, () -> Files.copy(source, target, options));
    }

    @Replaces(FILES)
    public static Path move(Path source, Path target, CopyOption... options) throws IOException {
        return change(
                "rename to",
                target,
                () -> {
                    Files.move(source, target, options);
                    if (Scheduler.isInside()) {
                        SimulatedProcess.current().hardware().moved(source, target);
                    }
                    return target;
                });
    }

    @Replaces(FILES)
    public static Path createSymbolicLink(Path link, Path target, FileAttribute<?>... attributes)
            throws IOException {
        return change("link", link, () -> Files.createSymbolicLink(link, target, attributes));
    }

    @Replaces(FILES)
    public static Path createDirectories(Path directory, FileAttribute<?>... attributes)
            throws IOException {
        return Files.isDirectory(directory)
                ? directory
                : change("create", directory, () -> Files.createDirectories(directory, attributes));
    }

    @Replaces(FILES)
    public static void delete(Path file) throws IOException {
        if (!deleteIfExists(file)) {
            throw new NoSuchFileException(file.toString());
        }
    }

    @Replaces(FILES)
    public static boolean deleteIfExists(Path file) throws IOException {
        return (Files.exists(file) || Files.isSymbolicLink(file))
                && change("delete", file, () -> Files.deleteIfExists(file));
    }

    @Replaces(FILES)
    public static Path createTempFile(String prefix, String suffix, FileAttribute<?>... attributes)
            throws IOException {
        return createTempFile(
                createDirectories(of("/").resolve("tmp")), prefix, suffix, attributes);
    }

    @Replaces(FILES)
    public static Path createTempFile(
            Path directory, String prefix, String suffix, FileAttribute<?>... attributes)
            throws IOException {
        SimulatedProcess.current().requireAlive();
        return Files.createFile(directory.resolve(unique(prefix) + suffix), attributes);
    }

    @Replaces(FILES)
    public static Path createTempDirectory(String prefix, FileAttribute<?>... attributes)
            throws IOException {
        return createDirectories(of("/").resolve("tmp").resolve(unique(prefix)), attributes);
    }

    @Replaces(CHANNEL)
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return open(file, Set.copyOf(List.of(options)));
    }

    @Replaces(CHANNEL)
    public static FileChannel open(
            Path file, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        SimulatedProcess.current().requireAlive();
        FileChannel channel = FileChannel.open(file, options, attributes);
        OPEN.put(channel, file);
        return channel;
    }

    @Replaces(CHANNEL)
    public static int write(FileChannel channel, ByteBuffer bytes) throws IOException {
        return fill(OPEN.get(channel), () -> channel.write(bytes));
    }

    @Replaces(CHANNEL)
    public static int write(FileChannel channel, ByteBuffer bytes, long position)
            throws IOException {
        return fill(OPEN.get(channel), () -> channel.write(bytes, position));
    }

    @Replaces(CHANNEL)
    public static void force(FileChannel channel, boolean metadata) throws IOException {
        SimulatedProcess.current().hardware().sync(OPEN.get(channel));
    }

    @Replaces("java.io.FileDescriptor")
    public static void sync(FileDescriptor file) throws IOException {
        SimulatedProcess.current().hardware().syncStream();
        SimulatedProcess.current().wrote("write a stream");
    }
}
