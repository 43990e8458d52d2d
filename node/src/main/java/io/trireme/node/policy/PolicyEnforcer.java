package io.trireme.node.policy;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.TrafficPolicy.Direction;
import io.trireme.client.ObjectKey;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.NodeContext;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.KernelMonitor;
import io.trireme.node.linux.NftObject;
import io.trireme.node.linux.Nftables;
import io.trireme.node.linux.OwnedTable;
import io.trireme.node.linux.SyncedTable;
import io.trireme.node.linux.Transaction;
import io.trireme.node.network.DnsGate;
import io.trireme.node.network.NetworkGate;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The enforcement of NetworkPolicies on this node. It leaves the kernel's rules alone until its
 * informers have synced, and holds a new pod's containers back until its rules are in place.
 */
public final class PolicyEnforcer implements NetworkGate, DnsGate, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PolicyEnforcer.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final Duration SYNC_POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration CONNTRACK_TIMEOUT = Duration.ofSeconds(30);

    /** Repairs edits by other programs that are too small for the periodic check to notice. */
    private static final Duration FULL_SYNC_INTERVAL = Duration.ofHours(1);

    private final Path marker;
    private final Optional<InetAddress> clusterDns;
    private final Commands commands;
    private final Duration checkInterval;
    private final PolicyCaches caches;
    private final OwnedTable flushGuard;
    private final Wakeup wakeup = new Wakeup();
    private final AtomicBoolean checkRequested = new AtomicBoolean();
    private final BackgroundLoop thread = BackgroundLoop.restarting("network-policy", this::run);

    /** By pod uid, the latest last. */
    private final Map<String, Sandbox> sandboxes =
            Collections.synchronizedMap(new LinkedHashMap<>());

    private final CountDownLatch dnsAccessKnown = new CountDownLatch(1);
    private volatile Optional<DnsAccess> dnsAccess = Optional.empty();
    private volatile State state = State.UNKNOWN;

    private enum State {
        UNKNOWN,
        NO_TABLE,
        FILTERING
    }

    /** A pod's sandbox as the kubelet has reported it. */
    private static final class Sandbox {
        final Runnable wake;
        volatile LocalPod pod;
        volatile boolean inTable;
        volatile boolean waiting;

        // The rest belongs to the worker's thread.
        boolean started;
        boolean logged;

        Sandbox(LocalPod pod, Runnable wake) {
            this.pod = pod;
            this.wake = wake;
        }
    }

    private PolicyEnforcer(
            Path marker,
            Optional<InetAddress> clusterDns,
            NodeContext context,
            Commands commands,
            Duration checkInterval) {
        this.marker = marker;
        this.clusterDns = clusterDns;
        this.commands = commands;
        this.checkInterval = checkInterval;
        this.caches = new PolicyCaches(context);
        this.flushGuard = new OwnedTable(new Nftables(commands), PolicyPlan.TABLE + "-guard");
    }

    /**
     * Starts in this process's network namespace, and returns at once.
     *
     * @param marker a file that exists while a policy selects a pod of this node
     * @param clusterDns the address of the built-in DNS server, if it runs
     */
    public static PolicyEnforcer open(
            Path marker, Optional<InetAddress> clusterDns, NodeContext context) {
        return open(marker, clusterDns, context, new Commands(), CHECK_INTERVAL);
    }

    static PolicyEnforcer open(
            Path marker,
            Optional<InetAddress> clusterDns,
            NodeContext context,
            Commands commands,
            Duration checkInterval) {
        var enforcer = new PolicyEnforcer(marker, clusterDns, context, commands, checkInterval);
        if (!Files.exists(marker)) {
            enforcer.dnsAccessKnown.countDown();
        }
        enforcer.caches.subscribe(enforcer.wakeup::signal);
        enforcer.thread.start();
        return enforcer;
    }

    /** Restores the table as soon as the monitor reports a flush. */
    public void watch(KernelMonitor kernel) {
        kernel.onChainEmpty(
                PolicyPlan.TABLE,
                PolicyPlan.name(Direction.INGRESS),
                () -> {
                    if (state != State.NO_TABLE) {
                        checkRequested.set(true);
                        wakeup.signal();
                    }
                });
    }

    /** Deletes the rules of an earlier run, which would cut off all new pods. */
    public static void disable(Path marker) throws IOException, InterruptedException {
        if (Files.exists(marker)) {
            new Nftables().apply(Transaction.deleteTable(PolicyPlan.TABLE));
            Files.delete(marker);
        }
    }

    @Override
    public void update(Pod pod, List<String> addresses, Runnable wake) {
        var reported = LocalPod.of(pod, addresses);
        Sandbox known = sandboxes.get(reported.uid());
        if (known == null && addresses.isEmpty()) {
            return;
        }
        if (known != null && known.pod.addresses().equals(reported.addresses())) {
            known.pod = reported;
            return;
        }
        sandboxes.remove(reported.uid());
        if (!addresses.isEmpty()) {
            sandboxes.put(reported.uid(), new Sandbox(reported, wake));
        }
        wakeup.signal();
    }

    @Override
    public boolean mayStart(String podUid, boolean isStatic) throws InterruptedException {
        Sandbox sandbox = sandboxes.get(podUid);
        if (sandbox == null || sandbox.started) {
            return true;
        }
        // Set before the checks, so that a sync that ends during them wakes the worker.
        sandbox.waiting = true;
        sandbox.started = admit(sandbox, isStatic);
        sandbox.waiting = !sandbox.started;
        return sandbox.started;
    }

    @Override
    public boolean awaitPolicies(Duration limit) throws InterruptedException {
        return dnsAccessKnown.await(limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public boolean mayResolveOutsideNames(InetAddress client) {
        return dnsAccess.map(access -> access.allowsOutsideNames(client)).orElse(true);
    }

    /** Stops updating the rules and leaves them in the kernel. */
    @Override
    public void close() {
        thread.stop();
        try {
            thread.join();
            flushGuard.remove();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean admit(Sandbox sandbox, boolean isStatic) throws InterruptedException {
        State current = state;
        if (current == State.UNKNOWN) {
            // Static pods start without a control plane, unless policies are known to matter here.
            return isStatic && !Files.exists(marker);
        }
        if (caches.hasEarlierHolder(sandbox.pod)) {
            if (!sandbox.logged) {
                sandbox.logged = true;
                log.atInfo()
                        .addKeyValue("pod", ObjectKey.of(sandbox.pod.pod()))
                        .log("pod waits until its address is withdrawn from NetworkPolicy peers");
            }
            return false;
        }
        if (current == State.FILTERING || isSelected(sandbox.pod.pod())) {
            if (!sandbox.inTable) {
                return false;
            }
            forgetConnections(sandbox.pod.addresses());
        }
        return true;
    }

    private boolean isSelected(Pod pod) {
        return caches.policies(pod.getMetadata().getNamespace()).stream()
                .anyMatch(policy -> policy.meaning().selects(pod));
    }

    /** The replies of an earlier holder's connections would pass the rules. */
    private void forgetConnections(List<InetAddress> addresses) throws InterruptedException {
        for (InetAddress address : addresses) {
            for (String field : List.of("--orig-src", "--reply-src")) {
                var argv = List.of("conntrack", "--delete", field, address.getHostAddress());
                var result = commands.execute(argv, "", CONNTRACK_TIMEOUT);
                if (result.exitCode() != 0 && !result.stderr().contains("0 flow entries")) {
                    throw Commands.failure(argv, result);
                }
            }
        }
    }

    private void run() throws InterruptedException {
        while (!caches.hasSynced()) {
            wakeup.await(SYNC_POLL_INTERVAL);
        }
        while (true) {
            var table =
                    new SyncedTable(new Nftables(commands), PolicyPlan.TABLE, PolicyPlan.BASE_SET);
            var fullSync = Deadline.in(FULL_SYNC_INTERVAL);
            var check = Deadline.in(checkInterval);
            while (!fullSync.passed()) {
                if (checkRequested.getAndSet(false) || check.passed()) {
                    table.check();
                    check = Deadline.in(checkInterval);
                }
                sync(table);
                wakeup.await(check.left());
            }
        }
    }

    private void sync(SyncedTable table) throws InterruptedException {
        List<Sandbox> reported = List.copyOf(sandboxes.values());
        List<LocalPod> pods =
                LocalPod.merge(caches.pods(), reported.stream().map(one -> one.pod).toList());
        // Before the rules, so that a failure of nft does not keep the DNS server waiting.
        dnsAccess = clusterDns.map(server -> DnsAccess.of(server, pods, caches::policies));
        dnsAccessKnown.countDown();
        Set<NftObject> plan = PolicyPlan.of(pods, caches::policies, caches::slices, dnsAccess);
        boolean filtering = !plan.isEmpty();
        if (filtering && reported.stream().anyMatch(sandbox -> !sandbox.inTable)) {
            table.check();
        }
        // The guard drops whatever the table has not seen, so the table comes first and goes last.
        if (filtering) {
            table.apply(plan);
            flushGuard.sync(PolicyPlan.FLUSH_GUARD);
        } else {
            flushGuard.remove();
            table.apply(plan);
        }
        reported.forEach(sandbox -> sandbox.inTable = filtering);
        State previous = state;
        state = filtering ? State.FILTERING : State.NO_TABLE;
        for (Sandbox sandbox : List.copyOf(sandboxes.values())) {
            if (sandbox.waiting && (sandbox.inTable || !filtering)) {
                sandbox.wake.run();
            }
        }
        if (state != previous) {
            log.atInfo().addKeyValue("filtering", filtering).log("NetworkPolicies applied");
        }
        mark(filtering);
    }

    /** Comes after the rules, so that a full disk does not hold them up. */
    private void mark(boolean filtering) {
        try {
            if (!filtering) {
                Files.deleteIfExists(marker);
            } else if (!Files.exists(marker)) {
                Files.createFile(marker);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot update " + marker, e);
        }
    }
}
