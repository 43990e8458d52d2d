package io.trireme.node.offline;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.client.json.ObjectCodec;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.RestoredVersion;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The writer of the pods that may start without a control plane, and of the objects that they name.
 * It keeps no object in memory: one that has changed is read from the server again.
 */
final class PodSaver {
    private static final Logger log = LoggerFactory.getLogger(PodSaver.class);

    /**
     * The verdict on a pod. It lasts, since neither a pod's volumes nor a bound claim can change.
     *
     * @param storage the pod's claims and their volumes
     */
    private record Verdict(boolean resumable, List<StateKey> storage) {}

    private final StateFiles files;
    private final ApiClient client;
    private final Informer<Pod> pods;
    private final boolean savesSecrets;
    private final Wakeup wakeup;

    /** The objects whose file is up to date. */
    private final Set<StateKey> current = ConcurrentHashMap.newKeySet();

    // Owned by the saving thread.
    private final Map<StateKey, Verdict> verdicts = new HashMap<>();
    private long bytes;

    PodSaver(
            StateFiles files,
            ApiClient client,
            Informer<Pod> pods,
            boolean savesSecrets,
            Wakeup wakeup) {
        this.files = files;
        this.client = client;
        this.pods = pods;
        this.savesSecrets = savesSecrets;
        this.wakeup = wakeup;
    }

    /** A pod's end does not wait for the next save: a power cut would bring the pod back. */
    void follow() {
        pods.addHandler(
                EventHandler.onChange(pod -> {
                    wakeup.signal();
                    try {
                        removeIfEnded(pod);
                    } catch (IOException e) {
                        log.atError()
                                .addKeyValue("pod", ObjectKey.of(pod))
                                .setCause(e)
                                .log("cannot remove a pod from the saved state");
                    }
                }));
    }

    private void removeIfEnded(Pod pod) throws IOException {
        StateKey key = StateKey.ofPod(pod);
        if (pods.find(ObjectKey.of(pod))
                .filter(now -> StateKey.ofPod(now).equals(key) && ResumablePods.isCandidate(now))
                .isEmpty()) {
            files.remove(key);
        }
    }

    /** Any thread may call it. */
    void objectChanged(StateKey key) {
        if (current.remove(key)) {
            wakeup.signal();
        }
    }

    /** Removes the pods that ended while the agent was down. False until a server has told. */
    boolean removeEnded() throws IOException {
        if (!RestoredVersion.hasSyncedWithServer(pods)) {
            return false;
        }
        var keys = candidates().stream().map(StateKey::ofPod).collect(Collectors.toSet());
        verdicts.keySet().retainAll(keys);
        files.retain(StateKey.PODS::equals, keys);
        return true;
    }

    private List<Pod> candidates() {
        return pods.list().stream().filter(ResumablePods::isCandidate).toList();
    }

    /**
     * Saves all pods, also after one has failed.
     *
     * @return the size of the files that were written or compared
     */
    long save() throws IOException, InterruptedException {
        bytes = 0;
        var used = new HashSet<StateKey>();
        Optional<IOException> failure = Optional.empty();
        for (Pod pod : candidates()) {
            try {
                save(pod, used);
            } catch (IOException e) {
                failure = Optional.of(e);
            }
        }
        if (savesSecrets) {
            used.add(StateKey.POOL);
            saveObject(StateKey.POOL);
        }
        current.retainAll(used);
        files.retain(SavedRead.OBJECT_RESOURCES::contains, used);
        if (failure.isPresent()) {
            throw failure.get();
        }
        return bytes;
    }

    private void save(Pod pod, Set<StateKey> used) throws IOException, InterruptedException {
        StateKey key = StateKey.ofPod(pod);
        Pod saved = ResumablePods.asSaved(pod);
        List<StateKey> references = ResumablePods.references(saved);
        if (!verdicts.containsKey(key)) {
            verdicts.put(key, judge(saved, references));
        }
        if (!verdicts.get(key).resumable()) {
            files.remove(key);
            return;
        }
        var needed = Stream.concat(references.stream(), verdicts.get(key).storage().stream());
        var objects = needed.toList();
        used.addAll(objects);
        for (StateKey object : objects) {
            saveObject(object);
        }
        bytes += files.write(key, Stream.of(StateSaver.stableTree(saved)));
        // The pod may have ended during the write, when its handler found no file.
        removeIfEnded(pod);
    }

    private Verdict judge(Pod pod, List<StateKey> references)
            throws IOException, InterruptedException {
        var storage = new ArrayList<StateKey>();
        var volumes = new ArrayList<PersistentVolume>();
        for (String name : ResumablePods.claimNames(pod)) {
            var claim =
                    StateKey.ofObject(
                            PersistentVolumeClaim.class, pod.getMetadata().getNamespace(), name);
            String volumeName = require(claim).at("/spec/volumeName").asString("");
            if (volumeName.isEmpty()) {
                throw new IOException(claim.id() + " is not bound");
            }
            var volume = StateKey.ofObject(PersistentVolume.class, "", volumeName);
            volumes.add(ObjectCodec.fromTree(require(volume), PersistentVolume.class));
            storage.addAll(List.of(claim, volume));
        }
        // An earlier pod may have had another claim of the same name.
        storage.forEach(current::remove);
        Optional<String> obstacle = ResumablePods.findObstacle(pod, volumes);
        if (obstacle.isEmpty()
                && !savesSecrets
                && references.stream().anyMatch(StateKey::isConfidential)) {
            obstacle = Optional.of("it needs a Secret, and --saved-state is not all");
        }
        obstacle.ifPresent(reason ->
                log.atInfo()
                        .addKeyValue("pod", ObjectKey.of(pod))
                        .addKeyValue("reason", reason)
                        .log("after a reboot, this pod will wait for an API server"));
        return new Verdict(obstacle.isEmpty(), storage);
    }

    /** A missing object is saved as an empty file, since a reference can be optional. */
    private void saveObject(StateKey key) throws IOException, InterruptedException {
        // Marked before the read, so that a change during it is not missed.
        if (!current.add(key)) {
            return;
        }
        try {
            bytes += files.write(key, fetch(key).stream().map(StateSaver::stableTree));
        } catch (IOException | RuntimeException e) {
            current.remove(key);
            throw e;
        }
    }

    private JsonNode require(StateKey key) throws IOException, InterruptedException {
        return fetch(key).orElseThrow(() -> new IOException(key.id() + " does not exist"));
    }

    private Optional<JsonNode> fetch(StateKey key) throws IOException, InterruptedException {
        var response = client.call(ApiCall.get(key.id()));
        if (response.status() == 404) {
            return Optional.empty();
        }
        if (!response.success()) {
            throw new IOException("GET " + key.id() + " returned status " + response.status());
        }
        return Optional.of(ObjectCodec.read(response.body(), JsonNode.class));
    }
}
