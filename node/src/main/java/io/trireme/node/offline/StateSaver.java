package io.trireme.node.offline;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDR;
import io.trireme.client.ResourceType;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.json.ObjectCodec;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.AgentWatch;
import io.trireme.node.RestoredVersion;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** The writer of the saved state. It reads the informers that the agent's parts already have. */
final class StateSaver {
    private static final List<Class<? extends HasMetadata>> KINDS =
            List.of(
                    NetworkPolicy.class,
                    EndpointSlice.class,
                    Service.class,
                    ServiceCIDR.class,
                    Node.class);

    /** Limits the wear of flash memory, and the CPU time that a large cluster costs. */
    private static final int BYTES_PER_SECOND_MAX = 2048;

    private static final Duration IDLE_PERIOD = Duration.ofHours(1);

    private record Collection(
            StateKey key, Informer<? extends HasMetadata> informer, AtomicBoolean changed) {}

    private final StateFiles files;
    private final OfflineStart.Settings settings;
    private final OfflineStart.Timing timing;
    private final Wakeup wakeup;
    private final Optional<PodSaver> pods;
    private final List<Collection> collections = new ArrayList<>();
    private boolean failed;

    /**
     * @param pods empty if the agent runs no kubelet
     */
    StateSaver(
            StateFiles files,
            OfflineStart.Settings settings,
            Wakeup wakeup,
            Optional<PodSaver> pods) {
        this.files = files;
        this.settings = settings;
        this.timing = settings.timing();
        this.wakeup = wakeup;
        this.pods = pods;
    }

    /** Call it once the parts have requested their informers. */
    void follow(SharedInformers informers) {
        for (var kind : KINDS) {
            var type = ResourceType.of(kind);
            informers
                    .find(type.group(), type.version(), type.resource())
                    .ifPresent(informer -> follow(StateKey.ofCollection(kind, ""), informer));
        }
        String own = AgentWatch.OWN_NODE.options(settings.nodeName()).fieldSelector();
        follow(
                StateKey.ofCollection(Node.class, own),
                AgentWatch.OWN_NODE.informer(informers, settings.nodeName()));
    }

    private <T extends HasMetadata> void follow(StateKey key, Informer<T> informer) {
        var changed = new AtomicBoolean(true);
        collections.add(new Collection(key, informer, changed));
        informer.addHandler(
                EventHandler.onChange(_ -> {
                    changed.set(true);
                    wakeup.signal();
                }));
    }

    /** Runs until it is interrupted. */
    void run() throws InterruptedException {
        BackgroundLoop.repeat(this::stepOrRest, Duration.ZERO, wakeup);
    }

    /** Changes must not hasten the next attempt after a failure. */
    private Duration stepOrRest() throws IOException, InterruptedException {
        if (failed) {
            Thread.sleep(timing.pauseMin());
        }
        failed = true;
        Duration idle = step();
        failed = false;
        return idle;
    }

    /** Saves what has changed, and then rests. Returns the longest wait for the next change. */
    private Duration step() throws IOException, InterruptedException {
        Thread.sleep(timing.settle());
        if (pods.isPresent() && !pods.get().removeEnded()) {
            return Duration.ZERO;
        }
        if (!collections.stream()
                .allMatch(one -> RestoredVersion.hasSyncedWithServer(one.informer()))) {
            return Duration.ZERO;
        }
        files.recordContactIn(settings.boot());
        // The files of a part that has been disabled would grow old.
        files.retain(
                resource -> SavedRead.COLLECTIONS.contains(resource) || pods.isEmpty(),
                collections.stream().map(Collection::key).collect(Collectors.toSet()));
        long bytes = 0;
        // Pods come last, so that none is on disk before the policies that select it.
        for (Collection collection : collections) {
            bytes += saveIfChanged(collection);
        }
        if (pods.isPresent()) {
            bytes += pods.get().save();
        }
        var earned = Duration.ofSeconds(bytes / BYTES_PER_SECOND_MAX);
        Thread.sleep(earned.compareTo(timing.pauseMin()) > 0 ? earned : timing.pauseMin());
        return IDLE_PERIOD;
    }

    private int saveIfChanged(Collection collection) throws IOException {
        if (!collection.changed().getAndSet(false)) {
            return 0;
        }
        try {
            return files.write(
                    collection.key(),
                    collection.informer().list().stream().map(StateSaver::stableTree));
        } catch (IOException e) {
            collection.changed().set(true);
            throw e;
        }
    }

    /** The object without the fields that change while nothing of interest does. */
    static JsonNode stableTree(Object object) {
        JsonNode tree = ObjectCodec.toTree(object);
        if (tree.path("metadata") instanceof ObjectNode metadata) {
            metadata.remove(List.of("resourceVersion", "managedFields"));
        }
        if (object instanceof Node && tree.path("status") instanceof ObjectNode status) {
            status.remove("images");
            for (JsonNode condition : status.path("conditions")) {
                ((ObjectNode) condition).remove("lastHeartbeatTime");
            }
        }
        return tree;
    }
}
