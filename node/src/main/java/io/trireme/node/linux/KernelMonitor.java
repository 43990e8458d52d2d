package io.trireme.node.linux;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.task.Tasks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A monitor of the network state that other programs may remove. It starts no program, and calls
 * each listener at most twice a second, so a conflict with another program cannot become a busy
 * loop. A call is a hint: the listener wakes its own thread, which checks the kernel.
 */
public final class KernelMonitor implements AutoCloseable {
    /** The protocol number that marks a route or routing rule as the agent's. */
    public static final int ROUTE_PROTOCOL = 116;

    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final Duration RETRY = Duration.ofSeconds(5);

    private record ChainWatch(String table, String chain, Runnable listener) {}

    private record SysctlWatch(Path file, Runnable listener) {}

    private final SocketNamespace namespace;
    private final List<Runnable> routingListeners = new CopyOnWriteArrayList<>();
    private final List<ChainWatch> chains = new CopyOnWriteArrayList<>();
    private final List<SysctlWatch> sysctls = new CopyOnWriteArrayList<>();
    private final Tasks tasks = new Tasks();
    private final AtomicBoolean started = new AtomicBoolean();

    /** The monitor starts with its first listener. A failure is logged and retried. */
    public KernelMonitor(SocketNamespace namespace) {
        this.namespace = namespace;
    }

    /** Calls the listener after a change of addresses, routes, rules, devices or forwarding. */
    public void onRoutingChange(Runnable listener) {
        routingListeners.add(listener);
        start();
    }

    /**
     * Calls the listener after any nftables transaction that leaves a chain missing or empty.
     *
     * @param table family and name
     */
    public void onChainEmpty(String table, String chain, Runnable listener) {
        chains.add(new ChainWatch(table, chain, listener));
        start();
    }

    /** Calls the listener for as long as a sysctl, for which the kernel has no event, is 0. */
    public void onSysctlOff(Path file, Runnable listener) {
        sysctls.add(new SysctlWatch(file, listener));
        start();
    }

    private void start() {
        if (!started.getAndSet(true)) {
            tasks.start(
                    "kernel-monitor",
                    () -> BackgroundLoop.repeat(this::watchUntilFailure, RETRY, new Wakeup()));
        }
    }

    private Duration watchUntilFailure() throws IOException, InterruptedException {
        try (var routing = RoutingEvents.open(namespace);
                var nftables = NftQueries.open(namespace)) {
            // Events before the subscription are lost.
            routingListeners.forEach(Runnable::run);
            int checked = 0;
            while (true) {
                Thread.sleep(PERIOD);
                if (routing.drain()) {
                    routingListeners.forEach(Runnable::run);
                }
                int generation = nftables.generation();
                if (generation != checked) {
                    checked = generation;
                    checkChains(nftables);
                }
                checkSysctls();
            }
        }
    }

    private void checkChains(NftQueries nftables) throws IOException {
        for (ChainWatch watch : chains) {
            if (!nftables.isChainInUse(watch.table(), watch.chain())) {
                watch.listener().run();
            }
        }
    }

    private void checkSysctls() throws IOException {
        for (SysctlWatch watch : sysctls) {
            if (namespace.create(() -> firstDigit(watch.file())) == '0') {
                watch.listener().run();
            }
        }
    }

    private static int firstDigit(Path sysctl) throws IOException {
        try (var value = Files.newInputStream(sysctl)) {
            return value.read();
        } catch (NoSuchFileException _) {
            // Its kernel module is not loaded.
            return '0';
        }
    }

    @Override
    public void close() {
        tasks.close();
    }
}
