package io.trireme.protection.volume;

import com.codahale.metrics.MetricRegistry;

import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.client.ApiClient;
import io.trireme.client.events.ApiEventRecorder;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.ServerConfig;
import io.trireme.config.feature.Feature;
import io.trireme.config.loop.FeatureLoops;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.node.kubelet.volumecopy.VolumeWork;
import io.trireme.protection.archive.Archive;
import io.trireme.store.Store;
import io.trireme.store.StoreStatus;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** A server's backups, restores and moves of local volumes: their routes, status and threads. */
public final class VolumeProtection implements Feature {
    private static final Duration LEADER_POLL = Duration.ofSeconds(1);

    /**
     * What it is made of.
     *
     * @param store without decryption
     * @param admin returns a client with every right
     */
    public record Parts(
            ServerConfig config,
            Store store,
            Archive archive,
            ObjectReader objects,
            Supplier<ApiClient> admin,
            InstantSource clock) {}

    private final Parts parts;
    private final VolumeState state;
    private final Inventory inventory;
    private final Bucket bucket;
    private final NodeRoutes nodeRoutes;
    private final OperatorRoutes operatorRoutes;

    public VolumeProtection(Parts parts) {
        this.parts = parts;
        this.state = new VolumeState(parts.store(), parts.config().clusterId());
        this.inventory = new Inventory(parts.objects(), state);
        this.bucket =
                new Bucket(
                        parts.archive()::findUrl,
                        parts.archive()::findDirectories,
                        parts.config().pkiDir());
        this.nodeRoutes = new NodeRoutes(inventory, bucket, parts.clock());
        this.operatorRoutes = new OperatorRoutes(inventory, bucket, parts.admin(), parts.clock());
    }

    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) ->
                switch (request.path()) {
                    case VolumeRequest.CLAIMS, VolumeRequest.PLAN, VolumeRequest.TASKS ->
                            operatorRoutes.handle(request);
                    case String path when path.startsWith(VolumeWork.PREFIX) ->
                            nodeRoutes.handle(request, user);
                    default -> others.handle(request, info, user);
                };
    }

    @Override
    public List<Problem> problems(ServerReports servers) {
        return state.problems();
    }

    @Override
    public void print(PrometheusText text) {
        String name = "trireme_volume_problem";
        Set<String> present =
                state.problems().stream().map(Problem::id).collect(Collectors.toSet());
        text.head(name, "Whether the status has this problem with a local volume.", "gauge");
        for (String id : VolumeProblems.IDS) {
            text.sample(name, List.of("id"), List.of(id), present.contains(id) ? 1 : 0);
        }
    }

    @Override
    public List<Callable<AutoCloseable>> whenReady() {
        return List.of(() ->
                FeatureLoops.of("volumes", "cannot look after the volumes", LEADER_POLL, this::lead)
                        .start());
    }

    private Duration lead() throws IOException, InterruptedException {
        if (isLeader() && state.isOn()) {
            Optional<ArchiveUrl> url = parts.archive().findUrl();
            ApiClient client = parts.admin().get();
            var steps =
                    new TaskSteps(
                            inventory, new VolumeObjects(client, state), bucket, parts.clock());
            var maintenance =
                    new CopyMaintenance(
                            steps, parts.config().backups().archive().offSiteRetention());
            var events =
                    ApiEventRecorder.open(
                            client,
                            "trireme-volumes",
                            parts.config().name(),
                            parts.clock(),
                            new MetricRegistry());
            try (events;
                    maintenance;
                    var keeper = new VolumeKeeper(steps, events, maintenance)) {
                maintenance.start();
                keeper.runWhile(() -> isLeader() && url.equals(parts.archive().findUrl()));
            }
        }
        return LEADER_POLL;
    }

    private boolean isLeader() {
        return parts.store().status().role() == StoreStatus.Role.LEADER;
    }

    @Override
    public void close() {
        bucket.close();
    }
}
