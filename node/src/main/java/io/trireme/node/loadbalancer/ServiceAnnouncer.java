package io.trireme.node.loadbalancer;

import com.codahale.metrics.Gauge;

import io.fabric8.kubernetes.api.model.Service;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.NodeContext;
import io.trireme.node.announce.Announcer;
import io.trireme.node.announce.Candidacy;
import io.trireme.node.announce.ExpiringAddresses;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.KernelMonitor;
import io.trireme.node.linux.Nftables;
import io.trireme.node.linux.SocketNamespace;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * The agent's part that announces LoadBalancer addresses. It opens no socket until a Service has
 * such an address and the service proxy has written its rules.
 */
public final class ServiceAnnouncer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ServiceAnnouncer.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** For the node's devices and the nftables table, which other programs may change. */
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(30);

    /** The network namespace to work in. */
    record Host(Commands commands, SocketNamespace sockets) {}

    private final NodeContext context;
    private final Host host;
    private final BooleanSupplier proxyWorks;
    private final Wakeup wakeup = new Wakeup();
    private final AtomicBoolean tableMissing = new AtomicBoolean();
    private final ServiceView view;
    private final PoolPoller pool;
    private final List<BackgroundLoop> threads;
    private final Map<String, DeviceElection> elections = new TreeMap<>();
    private Deadline refresh = Deadline.now();
    private NodeDevices devices;
    private String appliedScript = "";
    private volatile Set<InetAddress> held = Set.of();

    private ServiceAnnouncer(
            NodeContext context, Host host, PoolPoller.Source source, BooleanSupplier proxyWorks) {
        this.context = context;
        this.host = host;
        this.proxyWorks = proxyWorks;
        this.view = new ServiceView(context, wakeup);
        this.pool = new PoolPoller(source, wakeup);
        this.threads =
                List.of(
                        BackgroundLoop.restarting("load-balancer", this::run),
                        BackgroundLoop.restarting("load-balancer-pool", pool::run));
    }

    /**
     * @param proxyWorks whether the kernel has the current Service rules
     */
    public static ServiceAnnouncer open(NodeContext context, BooleanSupplier proxyWorks) {
        return open(
                context,
                new Host(new Commands(), SocketNamespace.OF_THIS_PROCESS),
                () -> AnnouncedPool.fetch(context.client()),
                proxyWorks);
    }

    static ServiceAnnouncer open(
            NodeContext context, Host host, PoolPoller.Source source, BooleanSupplier proxyWorks) {
        var announcer = new ServiceAnnouncer(context, host, source, proxyWorks);
        Gauge<Integer> count = () -> announcer.held.size();
        context.metrics().register("trireme_load_balancer_announced_addresses", count);
        announcer.threads.forEach(BackgroundLoop::start);
        return announcer;
    }

    /** Restores the table as soon as the monitor reports a flush. */
    public void watch(KernelMonitor kernel) {
        kernel.onChainEmpty(
                ClosedPorts.TABLE,
                "prerouting",
                () -> {
                    if (!held.isEmpty()) {
                        tableMissing.set(true);
                        wakeup.signal();
                    }
                });
    }

    Set<InetAddress> held() {
        return held;
    }

    /** Leaves the addresses to the kernel for a while, so that a restart breaks no connection. */
    @Override
    public void close() {
        stopThreads();
        for (DeviceElection election : elections.values()) {
            try {
                election.park();
            } catch (IOException e) {
                log.atWarn().setCause(e).log("cannot keep the addresses; other nodes take them");
            }
        }
        elections.clear();
    }

    /** Stops as a killed agent does. */
    void abandon() {
        stopThreads();
        elections.values().forEach(DeviceElection::abandon);
        elections.clear();
    }

    private void stopThreads() {
        threads.forEach(BackgroundLoop::stop);
        try {
            for (BackgroundLoop thread : threads) {
                thread.join();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() throws InterruptedException {
        while (!view.hasSynced() || !proxyWorks.getAsBoolean()) {
            wakeup.await(POLL_INTERVAL);
        }
        if (!view.hasAddresses()) {
            // The previous agent may have left the table.
            new Nftables(host.commands()).apply(ClosedPorts.script(Map.of()));
        }
        while (true) {
            if (view.hasAddresses() || !elections.isEmpty()) {
                Optional<AnnouncedPool> known = pool.find();
                if (known.isPresent()) {
                    sync(known.get());
                }
            }
            wakeup.await(REFRESH_INTERVAL);
        }
    }

    private void sync(AnnouncedPool known) throws InterruptedException {
        boolean refreshing = refresh.passed();
        if (refreshing) {
            devices = NodeDevices.read(host.commands());
        }
        AnnouncementPlan plan =
                view.plan(address -> known.contains(address) && !devices.isOwn(address));
        updateElections(byDevice(plan), known);
        if (refreshing) {
            removeParked(known);
            refresh = Deadline.in(REFRESH_INTERVAL);
        }
        var current = new HashMap<InetAddress, Service>();
        for (DeviceElection election : elections.values()) {
            for (InetAddress address : election.held()) {
                plan.findService(address).ifPresent(service -> current.put(address, service));
            }
        }
        String script = ClosedPorts.script(current);
        boolean flushed = tableMissing.getAndSet(false) && !held.isEmpty();
        if (flushed) {
            log.atWarn().log("load balancer rules were removed by another program");
        }
        if (flushed || refreshing || !script.equals(appliedScript)) {
            new Nftables(host.commands()).apply(script);
            appliedScript = script;
        }
        current.forEach(this::reportIfNew);
        held = Set.copyOf(current.keySet());
    }

    private void reportIfNew(InetAddress address, Service service) {
        if (!held.contains(address)) {
            String message =
                    "Node " + context.nodeName() + " announces " + address.getHostAddress();
            context.events().normal(service, "Announcing", message);
        }
    }

    private Map<String, Map<InetAddress, Candidacy>> byDevice(AnnouncementPlan plan) {
        boolean works = proxyWorks.getAsBoolean();
        var byDevice = new HashMap<String, Map<InetAddress, Candidacy>>();
        for (var entry : plan.addresses().entrySet()) {
            Optional<String> device = devices.findDevice(entry.getKey(), context.nodeAddress());
            if (device.isPresent()) {
                byDevice.computeIfAbsent(device.get(), _ -> new HashMap<>())
                        .put(entry.getKey(), works ? entry.getValue().candidacy() : Candidacy.NONE);
            }
        }
        return byDevice;
    }

    private void updateElections(
            Map<String, Map<InetAddress, Candidacy>> wanted, AnnouncedPool known) {
        for (String device : List.copyOf(elections.keySet())) {
            if (!wanted.containsKey(device)
                    || !elections.get(device).config().key().equals(known.key())) {
                elections.remove(device).release();
            }
        }
        wanted.forEach((device, candidacies) ->
                elections
                        .computeIfAbsent(device, _ -> open(device, candidacies, known))
                        .update(candidacies));
    }

    private DeviceElection open(
            String device, Map<InetAddress, Candidacy> candidacies, AnnouncedPool known) {
        Set<InetAddress> inherited =
                devices.parked().stream()
                        .filter(one -> one.device().equals(device))
                        .map(NodeDevices.Address::address)
                        .filter(candidacies::containsKey)
                        .collect(Collectors.toUnmodifiableSet());
        return DeviceElection.open(
                new Announcer.Config(host.sockets(), device, known.key(), context.random()),
                candidacies,
                inherited,
                wakeup);
    }

    /** The API's virtual IP looks like a parked address, but is never in the pool. */
    private void removeParked(AnnouncedPool known) throws InterruptedException {
        for (DeviceElection election : elections.values()) {
            election.awaitStart();
        }
        try {
            for (NodeDevices.Address parked : devices.parked()) {
                if (known.contains(parked.address())) {
                    new ExpiringAddresses(host.sockets(), parked.device()).remove(parked.address());
                }
            }
            devices = new NodeDevices(devices.own(), List.of());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
