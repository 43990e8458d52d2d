package io.trireme.machine.localnodes;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A source of sockets in another network namespace. A socket belongs to the namespace of the thread
 * that created it, so one platform thread enters the namespace and creates them all.
 */
final class NamespaceSockets implements AutoCloseable {
    private static final int READ_ONLY = 0;
    private static final int CLONE_NEWNET = 0x40000000;

    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("namespace-sockets").daemon().factory());

    private NamespaceSockets() {}

    /**
     * @param namespace such as {@code /proc/PID/ns/net}
     */
    static NamespaceSockets open(Path namespace) throws IOException, InterruptedException {
        var sockets = new NamespaceSockets();
        if (!sockets.call(() -> enter(namespace))) {
            sockets.close();
            throw new IOException("cannot enter the network namespace " + namespace);
        }
        return sockets;
    }

    /** A TCP socket that is not connected yet. */
    SocketChannel create() throws IOException, InterruptedException {
        return call(() -> SocketChannel.open(StandardProtocolFamily.INET));
    }

    private <T> T call(Callable<T> work) throws IOException, InterruptedException {
        try {
            return thread.submit(work).get();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        }
    }

    private static boolean enter(Path namespace) {
        var open = function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
        var setns = function("setns", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
        var close = function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
        try (var arena = Arena.ofConfined()) {
            MemorySegment path = arena.allocateFrom(namespace.toString());
            int descriptor = (int) open.invokeExact(path, READ_ONLY);
            if (descriptor < 0) {
                return false;
            }
            boolean entered = (int) setns.invokeExact(descriptor, CLONE_NEWNET) == 0;
            return (int) close.invokeExact(descriptor) == 0 && entered;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call setns", e);
        }
    }

    @SuppressWarnings("restricted") // The trireme script enables native access.
    private static MethodHandle function(String name, FunctionDescriptor signature) {
        var linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
