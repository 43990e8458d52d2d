package io.trireme.node.kubelet.stats;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** The facts that Java's file API lacks: inode counts and allocated blocks. For 64-bit Linux. */
@SuppressWarnings("restricted") // The launcher enables native access.
public final class FileSystems {
    private static final MethodHandle STATVFS =
            function("statvfs", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
    private static final MethodHandle STATX =
            function(
                    "statx",
                    FunctionDescriptor.of(
                            JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT, ADDRESS));

    /** Enough for {@code struct statvfs} and {@code struct statx}. */
    private static final int RESULT_BYTES = 256;

    private static final int AT_FDCWD = -100;
    private static final int AT_SYMLINK_NOFOLLOW = 0x100;
    private static final int STATX_BLOCKS = 0x400;
    private static final int STX_BLOCKS_OFFSET = 48;
    private static final int BLOCK_BYTES = 512;

    private FileSystems() {}

    private static MethodHandle function(String name, FunctionDescriptor signature) {
        var linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature);
    }

    /** The file system that holds a path, with all that is used on it; empty if there is none. */
    public static Optional<FsStats> find(Path path, Instant now) {
        try (var arena = Arena.ofConfined()) {
            MemorySegment result = arena.allocate(RESULT_BYTES, Long.BYTES);
            if (call(STATVFS, arena.allocateFrom(path.toString()), result) != 0) {
                return Optional.empty();
            }
            // f_bsize, f_frsize, f_blocks, f_bfree, f_bavail, f_files, f_ffree
            long[] fields = result.toArray(JAVA_LONG);
            long block = fields[1];
            return Optional.of(
                    new FsStats(
                            now,
                            fields[4] * block,
                            fields[2] * block,
                            (fields[2] - fields[3]) * block,
                            fields[6],
                            fields[5],
                            fields[5] - fields[6]));
        }
    }

    /** The space that a file occupies, which is less than its size if it has holes. */
    static OptionalLong findAllocatedBytes(Path file) {
        try (var arena = Arena.ofConfined()) {
            MemorySegment result = arena.allocate(RESULT_BYTES, Long.BYTES);
            MemorySegment path = arena.allocateFrom(file.toString());
            return call(STATX, AT_FDCWD, path, AT_SYMLINK_NOFOLLOW, STATX_BLOCKS, result) == 0
                    ? OptionalLong.of(result.get(JAVA_LONG, STX_BLOCKS_OFFSET) * BLOCK_BYTES)
                    : OptionalLong.empty();
        }
    }

    private static int call(MethodHandle function, Object... arguments) {
        try {
            return (int) function.invokeWithArguments(arguments);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("a native call threw a checked exception", e);
        }
    }
}
