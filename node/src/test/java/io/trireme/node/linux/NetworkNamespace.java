package io.trireme.node.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * A throw-away network namespace for tests, with its loopback device up. It has no name and is held
 * by a process that exits with this JVM, so nothing is left behind.
 */
public final class NetworkNamespace implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int CLONE_NEWNET = 0x40000000;
    private static final int O_RDONLY_CLOEXEC = 0x80000;
    private static final MethodHandle OPEN =
            libc("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle SETNS =
            libc("setns", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
    private static final MethodHandle CLOSE =
            libc("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

    private final Process holder;
    private final List<Process> started = new ArrayList<>();

    private NetworkNamespace(Process holder) {
        this.holder = holder;
    }

    public static NetworkNamespace open() throws IOException {
        Process holder =
                new ProcessBuilder(
                                "unshare",
                                "--net",
                                "sh",
                                "-c",
                                "ip link set lo up && echo ready && exec cat")
                        .redirectErrorStream(true)
                        .start();
        String line = holder.inputReader(UTF_8).readLine();
        if (!"ready".equals(line)) {
            holder.destroyForcibly();
            throw new IllegalStateException(
                    "cannot create a network namespace; run as root and install iproute2: " + line);
        }
        return new NetworkNamespace(holder);
    }

    /** The namespace's file, as nsenter and CNI plugins take it. */
    public Path path() {
        return Path.of("/proc/" + holder.pid() + "/ns/net");
    }

    /** A runner whose programs run in this namespace. */
    public Commands commands() {
        return new Commands(nsenter());
    }

    /** Runs a program in this namespace and returns its output. */
    public String run(String... argv) throws InterruptedException {
        return commands().run(argv);
    }

    /** Runs {@code ip} commands, one a line, each without the word {@code ip}. */
    public void ip(String lines) throws InterruptedException {
        commands().run(List.of("ip", "-batch", "-"), lines + "\n", TIMEOUT);
    }

    /** Joins two namespaces with a veth pair. Both ends are up and have no address. */
    public void connect(String device, NetworkNamespace peer, String peerDevice)
            throws InterruptedException {
        ip(
                "link add %s up type veth peer name %s netns %d"
                        .formatted(device, peerDevice, peer.holder.pid()));
        peer.ip("link set " + peerDevice + " up");
    }

    /** Starts a program in this namespace, with stderr joined to stdout. It is killed on close. */
    public Process start(List<String> argv) throws IOException {
        var command = new ArrayList<>(nsenter());
        command.addAll(argv);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        started.add(process);
        return process;
    }

    /** Starts a JVM with this JVM's class path, as {@link #start} does. */
    public Process startJava(Class<?> mainClass, String... arguments) throws IOException {
        var argv = new ArrayList<String>();
        argv.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        argv.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m"));
        argv.addAll(
                List.of(
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow"));
        argv.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass.getName()));
        argv.addAll(List.of(arguments));
        return start(argv);
    }

    /**
     * Runs code on a new thread of this JVM that has entered the namespace. A socket that it
     * creates stays in the namespace, whichever thread uses it later.
     *
     * <p>Only this thread is inside: virtual threads and existing pools are not. A platform thread
     * that it starts is inside for good, so the code must not use a pool that other tests share.
     */
    public <T> T call(Callable<T> code) throws Exception {
        var result = new CompletableFuture<T>();
        Thread.ofPlatform()
                .name("network-namespace")
                .daemon()
                .start(() -> {
                    try {
                        enter();
                        result.complete(code.call());
                    } catch (Throwable e) {
                        result.completeExceptionally(e);
                    }
                });
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    @Override
    public void close() {
        started.forEach(Process::destroyForcibly);
        holder.destroyForcibly();
    }

    private List<String> nsenter() {
        return List.of("nsenter", "--net=" + path());
    }

    private void enter() throws Throwable {
        try (Arena arena = Arena.ofConfined()) {
            int file =
                    (int) OPEN.invokeExact(arena.allocateFrom(path().toString()), O_RDONLY_CLOEXEC);
            int entered = (int) SETNS.invokeExact(file, CLONE_NEWNET);
            int closed = (int) CLOSE.invokeExact(file);
            if (entered != 0 || closed != 0) {
                throw new IllegalStateException("cannot enter " + path());
            }
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle libc(String name, FunctionDescriptor descriptor) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor);
    }
}
