package io.trireme.operations.status;

import com.google.common.base.Suppliers;

import io.trireme.common.metrics.Buckets;
import io.trireme.config.CommandHint;
import io.trireme.config.RunningBuild;
import io.trireme.config.ServerConfig;
import io.trireme.config.SettingsReport;
import io.trireme.config.report.ServerReports;
import io.trireme.config.report.StatusSource;
import io.trireme.store.ClusterVersion;
import io.trireme.store.StoreStatus;
import io.trireme.store.ratis.RatisStore;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Collects this server's {@link ServerReport} from its parts, on the caller's thread. */
public final class OwnReport {
    /** Slightly below the period of a watch, so that each of its documents has a new window. */
    private static final Duration WRITE_WINDOW_MIN = Duration.ofMillis(800);

    private final ServerConfig config;
    private final String release;
    private final RatisStore store;
    private final List<StatusSource> sources = new CopyOnWriteArrayList<>();
    private final OwnHealth health;
    private final boolean local;
    private final String commandOptions;
    private final Supplier<Optional<RunningBuild>> build =
            Suppliers.memoizeWithExpiration(OwnReport::readBuild, Duration.ofSeconds(5));
    private volatile Supplier<String> notReady = () -> "the server is starting";

    // Guarded by this.
    private long[] writeCounts;
    private long writeNanos = System.nanoTime();
    private WriteRates writes = WriteRates.NONE;

    public OwnReport(ServerConfig config, String release, RatisStore store, OwnHealth health) {
        this.config = config;
        this.release = release;
        this.store = store;

        this.health = health;
        this.local = Files.exists(config.pkiDir().resolveSibling("cluster.json"));
        this.commandOptions =
                local
                        ? CommandHint.options(
                                config.pkiDir().toAbsolutePath().normalize().getParent())
                        : "";
        this.writeCounts = store.metrics().proposals().counts();
    }

    /** Sets the source of the failing checks of {@code /readyz}, once the API server exists. */
    void checkWith(Supplier<SortedMap<String, String>> failingChecks) {
        notReady =
                () ->
                        failingChecks.get().entrySet().stream()
                                .map(check -> check.getKey() + ": " + check.getValue())
                                .collect(Collectors.joining("; "));
    }

    void add(StatusSource source) {
        sources.add(source);
    }

    /** Whether this server belongs to a local cluster, whose layout is beside its keys. */
    boolean isLocal() {
        return local;
    }

    /** The options with which a command finds this local cluster; empty if it needs none. */
    String commandOptions() {
        return commandOptions;
    }

    List<StatusSource> sources() {
        return List.copyOf(sources);
    }

    ServerReport of(StoreStatus status) {
        return new ServerReport(
                config.name(),
                ClusterVersion.CURRENT.value(),
                raft(status),
                Optional.of(details()));
    }

    private ServerReport.Raft raft(StoreStatus status) {
        var matches = new TreeMap<String, Long>();
        status.peers()
                .forEach(peer ->
                        peer.matchIndex().ifPresent(index -> matches.put(peer.id(), index)));
        String role =
                switch (status.role()) {
                    case LEADER, FOLLOWER, CANDIDATE -> label(status.role());
                    case LISTENER -> "learner";
                    case STARTING, STOPPED -> "unknown";
                };
        return new ServerReport.Raft(
                role,
                status.term(),
                status.appliedIndex(),
                status.lag(),
                matches,
                store.activities().stream().map(OwnReport::label).toList());
    }

    static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private ServerReport.Details details() {
        ObjectNode supplied = ServerReports.JSON.createObjectNode();
        sources.forEach(source -> source.addToReport(supplied));
        var settings =
                supplied.path("setup")
                        .optional("settings")
                        .map(tree -> ReportExchange.fromTree(tree, SettingsReport.class));
        return new ServerReport.Details(
                release,
                Optional.of(config.apiAdvertise())
                        .filter(api -> !api.isEverywhere())
                        .map(api -> "https://" + api),
                store.leaderHistory().uptime(),
                notReady.get(),
                new ServerReport.Setup(
                        config.scheduler().enabled(),
                        config.controllers().failover().fastGracePeriod().isPresent(),
                        settings,
                        build.get(),
                        Optional.of(
                                local
                                        || config.virtualIp().ip().isPresent()
                                        || config.virtualIp().loadBalanced())),
                ReportExchange.fromTree(
                        supplied.required("certificates"), ServerReport.Certificates.class),
                ReportExchange.fromTree(supplied.required("backups"), ServerReport.Backups.class),
                writes(),
                health(),
                store.lastRepair(),
                supplied.optional("capacity")
                        .map(tree -> ReportExchange.fromTree(tree, Capacity.Report.class)));
    }

    private static Optional<RunningBuild> readBuild() {
        try {
            return Optional.of(RunningBuild.read());
        } catch (IOException _) {
            // The package manager is replacing the files.
            return Optional.empty();
        }
    }

    HealthFindings health() {
        return health.report();
    }

    private synchronized WriteRates writes() {
        long now = System.nanoTime();
        if (now - writeNanos >= WRITE_WINDOW_MIN.toNanos()) {
            Buckets latencies = store.metrics().proposals();
            long[] counts = latencies.counts();
            writes =
                    WriteRates.between(
                            writeCounts,
                            counts,
                            latencies.bounds(),
                            (double) (now - writeNanos) / 1e9);
            writeCounts = counts;
            writeNanos = now;
        }
        return writes;
    }
}
