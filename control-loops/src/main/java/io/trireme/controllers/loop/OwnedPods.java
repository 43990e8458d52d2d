package io.trireme.controllers.loop;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.ObjectList;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.OwnWrites;
import io.trireme.controllers.workload.SlowStart;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Creates and deletes the pods of one owner, whose names the server completes. Each success and
 * failure becomes the event that Kubernetes' users know, and each write is remembered until the
 * cache shows it. Any number of threads may use it.
 */
public final class OwnedPods {
    private final HasMetadata owner;
    private final OwnWrites<Pod> writes;
    private final LeaderTerm term;
    private final ResourceClient<Pod> pods;

    /**
     * @param writes to pods, by their owner's key; outlives the term
     */
    public OwnedPods(HasMetadata owner, OwnWrites<Pod> writes, LeaderTerm term) {
        this.owner = requireNonNull(owner, "owner");
        this.writes = requireNonNull(writes, "writes");
        this.term = requireNonNull(term, "term");
        this.pods = term.client().resource(Pod.class);
    }

    /**
     * Creates pods in batches until one fails. In a namespace that is being deleted the first
     * refusal ends it, and is no failure: nothing can be made there, and nothing is wrong.
     *
     * @param recognized whether the controller takes a stored pod (second) for the wanted one
     *     (first)
     */
    public SlowStart.Outcome<Pod> create(
            List<Pod> wanted,
            SlowStart calls,
            AdmissionBrake brake,
            BiPredicate<Pod, Pod> recognized)
            throws InterruptedException {
        List<Callable<Pod>> creations = new ArrayList<>();
        // By index, so that a lazy list builds only the pods that are tried.
        IntStream.range(0, wanted.size())
                .forEach(i -> creations.add(() -> create(wanted.get(i), brake, recognized)));
        SlowStart.Outcome<Pod> outcome = calls.run(creations);
        return new SlowStart.Outcome<>(
                outcome.results(),
                outcome.failures().stream().filter(one -> !isOfNamespace(one)).toList(),
                outcome.skipped());
    }

    private static boolean isOfNamespace(RuntimeException failure) {
        return failure instanceof ApiClientException refusal && refusal.isNamespaceTerminating();
    }

    private Pod create(Pod pod, AdmissionBrake brake, BiPredicate<Pod, Pod> recognized)
            throws InterruptedException {
        try {
            Pod created = brake.create(owner, pods, pod, stored -> recognized.test(pod, stored));
            writes.wrote(key(), created);
            term.events()
                    .normal(
                            owner,
                            "SuccessfulCreate",
                            "Created pod: " + created.getMetadata().getName());
            return created;
        } catch (ApiClientException e) {
            if (e.outcomeUnknown()) {
                writes.outcomeUnknown(key());
            }
            if (!isOfNamespace(e)) {
                term.events().warning(owner, "FailedCreate", "Error creating: " + e.getMessage());
            }
            throw e;
        } catch (ApiUnreachableException e) {
            if (e.outcomeUnknown()) {
                writes.outcomeUnknown(key());
            }
            throw e;
        }
    }

    /** False when the pod was gone already. */
    public boolean delete(Pod pod) throws InterruptedException {
        String name = pod.getMetadata().getName();
        try {
            if (!pods.delete(pod)) {
                return false;
            }
        } catch (ApiClientException e) {
            term.events().warning(owner, "FailedDelete", "Error deleting: " + e.getMessage());
            throw e;
        }
        writes.deleted(key(), pod);
        term.events().normal(owner, "SuccessfulDelete", "Deleted pod: " + name);
        return true;
    }

    /**
     * After a create with unknown outcome the cache must show what it left, or the pod would be
     * made twice under another name. What that is tells a read past all caches.
     *
     * @param selector of the owner
     */
    public void resolveDoubt(LabelSelector selector) throws InterruptedException {
        if (writes.inDoubt(key())) {
            writes.resolve(key(), stored(selector).items());
        }
    }

    /**
     * The pods as stored, however far the caches are; perhaps more than are selected, since only
     * the selector's {@code matchLabels} are asked for.
     */
    public ObjectList<Pod> stored(LabelSelector selector) throws InterruptedException {
        Map<String, String> labels = selector.getMatchLabels();
        String query =
                labels == null
                        ? ""
                        : new TreeMap<>(labels)
                                .entrySet().stream()
                                        .map(label -> label.getKey() + "=" + label.getValue())
                                        .collect(Collectors.joining(","));
        return pods.list(owner.getMetadata().getNamespace(), ListOptions.labels(query));
    }

    private ObjectKey key() {
        return ObjectKey.of(owner);
    }
}
