package io.trireme.node.proxy;

import com.google.common.collect.Maps;

import io.trireme.client.ObjectKey;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.node.NodeContext;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.KernelMonitor;
import io.trireme.node.linux.Nftables;
import io.trireme.node.linux.Transaction;
import io.trireme.node.network.Sysctls;
import io.trireme.node.task.HealthTracker;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The service proxy. It leaves the kernel's rules alone until its informers have synced, rewrites
 * the table in one transaction, and from then on applies only differences. After any failure it
 * starts again with a rewrite.
 */
public final class ServiceProxy implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ServiceProxy.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);
    private static final Duration SYNC_POLL_INTERVAL = Duration.ofMillis(200);

    /** Repairs edits by other programs that are too small for the periodic check to notice. */
    private static final Duration FULL_SYNC_INTERVAL = Duration.ofHours(1);

    private static final Duration REJECTED_RETRY = Duration.ofMinutes(1);

    /** Load balancers and the scheduler avoid the node once syncs have failed for this long. */
    private static final Duration FAILURE_TOLERANCE = Duration.ofMinutes(1);

    private final Nftables nftables;
    private final Duration checkInterval;
    private final ProxyMetrics metrics;
    private final ServiceChanges changes;
    private final ConntrackCleaner conntrack;
    private final HealthCheckServers healthChecks;
    private final ProxyHealthServer healthServer;
    private final Sysctls sysctls;
    private final HealthTracker health = new HealthTracker(FAILURE_TOLERANCE);
    private final AtomicBoolean checkRequested = new AtomicBoolean();
    private final List<BackgroundLoop> threads;

    /** The last known state of the Node; the rules keep using it if the Node is deleted. */
    private LocalNode node;

    /** The Services that are skipped until an edit or a rewrite, with their errors. */
    private Map<ObjectKey, String> rejected = Map.of();

    private volatile boolean written;

    private ServiceProxy(
            NodeContext context,
            Commands commands,
            InetAddress healthCheckAddress,
            ProxyConfig config,
            Duration checkInterval) {
        this.nftables = new Nftables(commands);
        this.checkInterval = checkInterval;
        this.metrics =
                new ProxyMetrics(context.metrics(), context.clock(), context.nodeAddresses());
        this.changes = new ServiceChanges(context, config);
        this.conntrack = new ConntrackCleaner(commands, metrics);
        this.healthChecks =
                new HealthCheckServers(context.eventLoops(), healthCheckAddress, this::isHealthy);
        this.healthServer =
                new ProxyHealthServer(
                        context, healthCheckAddress, config.ports(), this::healthState);
        this.sysctls =
                new Sysctls(
                        commands,
                        change ->
                                log.atInfo()
                                        .addKeyValue("change", change)
                                        .log("conntrack sysctl set"));
        this.node = new LocalNode(context.nodeName(), "", List.of(), List.of());
        this.threads =
                List.of(
                        BackgroundLoop.restarting("service-proxy", this::run),
                        BackgroundLoop.restarting("conntrack-cleaner", conntrack::run));
    }

    /** Starts the proxy in this process's network namespace, and returns at once. */
    public static ServiceProxy open(NodeContext context, ProxyConfig config) {
        return open(
                context,
                new Commands(),
                new InetSocketAddress(0).getAddress(),
                config,
                CHECK_INTERVAL);
    }

    static ServiceProxy open(
            NodeContext context,
            Commands commands,
            InetAddress healthCheckAddress,
            ProxyConfig config,
            Duration checkInterval) {
        var proxy = new ServiceProxy(context, commands, healthCheckAddress, config, checkInterval);
        proxy.changes.subscribe(proxy.metrics);
        proxy.threads.forEach(BackgroundLoop::start);
        return proxy;
    }

    /** Restores the table as soon as the monitor reports a flush. */
    public void watch(KernelMonitor kernel) {
        kernel.onChainEmpty(
                BaseRules.TABLE,
                "prerouting",
                () -> {
                    checkRequested.set(true);
                    changes.wake();
                });
    }

    /** Sends no new traffic to endpoints on these nodes, unless they are a port's last ones. */
    public void avoidNodes(Set<String> nodeNames) {
        changes.avoidNodes(nodeNames);
    }

    /**
     * Sends no new connection of the Service {@code kubernetes} to some servers.
     *
     * @param silent those of them whose established connections are ended too
     */
    public void avoidApiServers(Set<InetAddress> servers, Set<InetAddress> silent) {
        changes.avoidApiServers(servers, silent);
    }

    /** Whether the rules can be written. A skipped Service is no failure. */
    public HealthTracker health() {
        return health;
    }

    /** Whether the rules have been written, and updates have not been failing for long. */
    public boolean isForwarding() {
        return written && isHealthy();
    }

    /** Stops updating the rules and leaves them in the kernel. */
    @Override
    public void close() {
        threads.forEach(BackgroundLoop::stop);
        try {
            for (BackgroundLoop thread : threads) {
                thread.join();
            }
            healthChecks.close();
            healthServer.close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() throws InterruptedException {
        healthServer.listen();
        while (!changes.hasSynced()) {
            changes.await(SYNC_POLL_INTERVAL);
        }
        try {
            while (true) {
                followChanges(syncAll());
            }
        } catch (CommandException e) {
            metrics.syncFailed();
            health.failed("cannot program Services: " + e.getMessage());
            throw e;
        }
    }

    private Ruleset syncAll() throws InterruptedException {
        long start = System.nanoTime();
        node = changes.findLocalNode().orElse(node);
        var dryRun = new DryRun(nftables, node);
        FrontendRules.Layout layout = dryRun.requireLayout();
        ServiceChanges.Batch batch = changes.takeAll(node);
        var ruleset = new Ruleset(node, layout);
        Ruleset.Change change = ruleset.update(batch.plans());
        rejected = Map.of();
        try {
            rewrite(ruleset);
        } catch (CommandException e) {
            rejected = dryRun.findRejected(layout, batch.plans());
            if (rejected.isEmpty()) {
                throw e;
            }
            rejected.forEach((service, cause) ->
                    log.atError()
                            .addKeyValue("service", service)
                            .addKeyValue("cause", cause)
                            .log("Service is skipped because its rules are rejected"));
            batch.plans().keySet().removeAll(rejected.keySet());
            ruleset = new Ruleset(node, layout);
            change = ruleset.update(batch.plans());
            rewrite(ruleset);
        }
        health.succeeded();
        written = true;
        metrics.synced(true, start);
        afterSync(batch, change, true);
        syncConntrackSysctls();
        log.atInfo()
                .addKeyValue("services", batch.plans().size())
                .addKeyValue("layout", layout)
                .log("Service rules written");
        return ruleset;
    }

    private void rewrite(Ruleset ruleset) throws InterruptedException {
        try {
            nftables.apply(
                    Transaction.full(
                            BaseRules.TABLE, ruleset.objects(), nftables.list(BaseRules.TABLE)));
        } catch (CommandException e) {
            // Another version, or another program, may have defined a base chain differently.
            metrics.syncFailed();
            log.atWarn()
                    .addKeyValue("cause", e.getMessage())
                    .log("cannot rewrite the Service table; replacing it");
            nftables.apply(Transaction.replace(BaseRules.TABLE, ruleset.objects()));
        }
    }

    /** Returns when the whole table has to be written again. */
    private void followChanges(Ruleset ruleset) throws InterruptedException {
        long start = System.nanoTime();
        long lastCheck = start;
        while (!hasElapsed(rejected.isEmpty() ? FULL_SYNC_INTERVAL : REJECTED_RETRY, start)) {
            changes.await(checkInterval.minusNanos(System.nanoTime() - lastCheck));
            if (!changes.findLocalNode().orElse(node).equals(node)) {
                return;
            }
            syncChanged(ruleset);
            if (checkRequested.getAndSet(false) || hasElapsed(checkInterval, lastCheck)) {
                if (!nftables.isSetInUse(BaseRules.TABLE, BaseRules.hairpinSet(IpFamily.IPV4))) {
                    log.atWarn().log("Service rules were removed by another program");
                    return;
                }
                healthChecks.listen();
                healthServer.listen();
                lastCheck = System.nanoTime();
            }
        }
    }

    private void syncChanged(Ruleset ruleset) throws InterruptedException {
        long start = System.nanoTime();
        ServiceChanges.Batch batch = changes.takeChanged(node);
        recheckRejected(ruleset.layout(), batch);
        batch.plans().keySet().removeAll(rejected.keySet());
        if (batch.plans().isEmpty()) {
            return;
        }
        Ruleset.Change change = ruleset.update(batch.plans());
        String script = Transaction.incremental(BaseRules.TABLE, change.added(), change.deleted());
        if (!script.isEmpty()) {
            nftables.apply(script);
        }
        metrics.synced(false, start);
        afterSync(batch, change, false);
    }

    /** A dry run spares a rewrite for each edit of a Service that is still rejected. */
    private void recheckRejected(FrontendRules.Layout layout, ServiceChanges.Batch batch)
            throws InterruptedException {
        var edited = new TreeMap<>(Maps.filterKeys(batch.plans(), rejected::containsKey));
        rejected = new TreeMap<>(rejected);
        rejected.keySet().removeAll(edited.keySet());
        rejected.putAll(new DryRun(nftables, node).findRejected(layout, edited));
    }

    private void afterSync(ServiceChanges.Batch batch, Ruleset.Change change, boolean full)
            throws InterruptedException {
        batch.triggerTimes().forEach(metrics::programmed);
        conntrack.retainOnly(change.udpBackends());
        conntrack.redirectHandshakes(batch.lost());
        batch.apiFrontends().forEach(api -> conntrack.endConnections(api, batch.silent()));
        healthChecks.update(batch.plans(), full);
        for (Ruleset.Conflict conflict : change.conflicts()) {
            log.atWarn()
                    .addKeyValue("service", conflict.loser())
                    .addKeyValue("frontend", conflict.frontend())
                    .addKeyValue("usedBy", conflict.winner())
                    .log("address and port are used by another Service");
        }
    }

    private void syncConntrackSysctls() throws InterruptedException {
        try {
            sysctls.syncConntrackTimeouts();
            sysctls.syncConntrackMax(Runtime.getRuntime().availableProcessors());
        } catch (CommandException e) {
            // Services work without them, as in a container whose /proc/sys is read-only.
            log.atWarn().addKeyValue("cause", e.getMessage()).log("cannot set conntrack sysctls");
        }
    }

    private ProxyHealthServer.State healthState() {
        return new ProxyHealthServer.State(
                isForwarding(), changes.isNodeEligible(), metrics.lastSync());
    }

    private boolean isHealthy() {
        return health.health().state() != HealthTracker.State.FAILED;
    }

    private static boolean hasElapsed(Duration duration, long sinceNanos) {
        return System.nanoTime() - sinceNanos >= duration.toNanos();
    }
}
