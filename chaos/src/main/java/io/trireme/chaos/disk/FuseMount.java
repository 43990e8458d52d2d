package io.trireme.chaos.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** A mounted connection to {@code /dev/fuse}, and the thread that serves it. Needs no libfuse. */
final class FuseMount implements Closeable {
    private static final int O_RDWR_CLOEXEC = 02000002;
    private static final long MS_NOSUID_NODEV = 6;
    private static final int NICENESS = -15;
    private static final int MNT_FORCE_DETACH = 3;

    private static final MethodHandle OPEN = function("open", JAVA_INT, ADDRESS, JAVA_INT);
    private static final MethodHandle CLOSE = function("close", JAVA_INT, JAVA_INT);
    private static final MethodHandle READ =
            function("read", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
    private static final MethodHandle WRITE =
            function("write", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
    private static final MethodHandle MOUNT =
            function("mount", JAVA_INT, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS);
    private static final MethodHandle UNMOUNT = function("umount2", JAVA_INT, ADDRESS, JAVA_INT);

    private static final MethodHandle SET_PRIORITY =
            function("setpriority", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);

    private final Path directory;
    private final FutureTask<Void> server;

    private FuseMount(Path directory, FutureTask<Void> server) {
        this.directory = directory;
        this.server = server;
    }

    static FuseMount open(Path directory, FuseSession session) throws IOException {
        try {
            int device = call(OPEN, "/dev/fuse", O_RDWR_CLOEXEC);
            mount(directory, device);
            var server = new FutureTask<Void>(() -> serve(device, session), null);
            Thread.ofPlatform().daemon().name("disk-" + directory.getFileName()).start(server);
            return new FuseMount(directory, server);
        } catch (Errno e) {
            throw new IOException(
                    "cannot mount %s (%s): this needs root and a kernel with /dev/fuse"
                            .formatted(directory, e.getMessage()),
                    e);
        }
    }

    private static void mount(Path directory, int device) {
        // Without allow_other, a process of root with another group has no access.
        String options =
                "fd="
                        + device
                        + ",rootmode=40000,user_id=0,group_id=0,allow_other,default_permissions";
        try {
            call(MOUNT, "trireme-chaos", directory.toString(), "fuse", MS_NOSUID_NODEV, options);
        } catch (Errno e) {
            call(CLOSE, device);
            throw e;
        }
    }

    /** Closing the device fails all requests, so that no process hangs if this thread fails. */
    private static void serve(int device, FuseSession session) {
        try (var arena = Arena.ofConfined()) {
            MemorySegment request = arena.allocate(FuseSession.MESSAGE_BYTES_MAX);
            MemorySegment reply = arena.allocate(FuseSession.MESSAGE_BYTES_MAX);
            raisePriority();
            boolean mounted = true;
            while (mounted) {
                mounted = serveOne(device, session, request, reply);
            }
        } finally {
            call(CLOSE, device);
        }
    }

    /**
     * Keeps each request from waiting for a processor, which would make a busy machine's disk slow.
     */
    private static void raisePriority() {
        try {
            call(SET_PRIORITY, 0, 0, NICENESS);
        } catch (Errno _) {
            // A container may forbid it, and the disk works without it.
        }
    }

    private static boolean serveOne(
            int device, FuseSession session, MemorySegment request, MemorySegment reply) {
        try {
            int length = call(READ, device, request, request.byteSize());
            ByteBuffer out = buffer(reply);
            session.handle(buffer(request).limit(length), out);
            if (out.position() > 0) {
                call(WRITE, device, reply, (long) out.position());
            }
            return true;
        } catch (Errno e) {
            return switch (e.number()) {
                // ENOENT means that the request was aborted meanwhile.
                case Errno.EINTR, Errno.ENOENT -> true;
                case Errno.ENODEV, Errno.ECONNABORTED -> false;
                default -> throw e;
            };
        }
    }

    private static ByteBuffer buffer(MemorySegment segment) {
        return segment.asByteBuffer().order(ByteOrder.nativeOrder());
    }

    /**
     * Unmounts, which also discards the kernel's caches. Files that are still open stop working.
     */
    @Override
    public void close() throws IOException {
        try {
            call(UNMOUNT, directory.toString(), MNT_FORCE_DETACH);
            server.get();
        } catch (Errno | ExecutionException e) {
            throw new IOException("the file system at " + directory + " failed", e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while unmounting " + directory);
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, MemoryLayout result, MemoryLayout... inputs) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name),
                FunctionDescriptor.of(result, inputs),
                Linker.Option.captureCallState("errno"));
    }

    private static int call(MethodHandle function, Object... arguments) {
        try (var arena = Arena.ofConfined()) {
            MemorySegment errno = arena.allocate(Linker.Option.captureStateLayout());
            var all = new Object[arguments.length + 1];
            all[0] = errno;
            for (int i = 0; i < arguments.length; i++) {
                all[i + 1] =
                        arguments[i] instanceof String text
                                ? arena.allocateFrom(text)
                                : arguments[i];
            }
            int result = ((Number) function.invokeWithArguments(all)).intValue();
            if (result < 0) {
                throw new Errno(errno.get(JAVA_INT, 0));
            }
            return result;
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("a native call threw a checked exception", e);
        }
    }
}
