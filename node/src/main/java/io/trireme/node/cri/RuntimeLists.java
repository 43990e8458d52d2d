package io.trireme.node.cri;

import com.google.common.collect.Maps;

import io.trireme.node.cri.v1.Cri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The lists of sandboxes and containers. A list has no pages, includes all annotations and labels,
 * and containerd sends none above 16 MiB. Such a list is read pod by pod instead, for the pods that
 * earlier lists showed. That covers the kubelet's pods, because each worker lists its own.
 */
final class RuntimeLists {
    private static final Logger log = LoggerFactory.getLogger(RuntimeLists.class);
    private static final String POD_UID = "io.kubernetes.pod.uid";

    /** One list call with a label selector. */
    @FunctionalInterface
    interface Call<T> {
        List<T> list(Map<String, String> labels) throws InterruptedException;
    }

    private final Listing<Cri.PodSandbox> sandboxes;
    private final Listing<Cri.PodSandbox> readySandboxes;
    private final Listing<Cri.Container> containers;

    RuntimeLists(
            Call<Cri.PodSandbox> sandboxes,
            Call<Cri.PodSandbox> readySandboxes,
            Call<Cri.Container> containers) {
        this.sandboxes = new Listing<>(sandboxes, Cri.PodSandbox::getLabelsMap, RuntimeLists::trim);
        this.readySandboxes =
                new Listing<>(readySandboxes, Cri.PodSandbox::getLabelsMap, RuntimeLists::trim);
        this.containers =
                new Listing<>(containers, Cri.Container::getLabelsMap, RuntimeLists::trim);
    }

    List<Cri.PodSandbox> sandboxes(Map<String, String> labels) throws InterruptedException {
        try {
            return readySandboxes.remember(sandboxes.call.list(labels));
        } catch (CriException e) {
            if (!labels.isEmpty() || !isTooLarge(e)) {
                throw e;
            }
            var podUids = new HashSet<>(readySandboxes.podUidsOf(readySandboxes.all()));
            podUids.addAll(containers.podUidsOf(containers.all()));
            if (podUids.isEmpty()) {
                throw e;
            }
            return sandboxes.ofPods(podUids);
        }
    }

    List<Cri.PodSandbox> readySandboxes() throws InterruptedException {
        return readySandboxes.all();
    }

    List<Cri.Container> containers(Map<String, String> labels) throws InterruptedException {
        return labels.isEmpty()
                ? containers.all()
                : containers.remember(containers.call.list(labels));
    }

    private static boolean isTooLarge(CriException e) {
        return e.kind() == CriException.Kind.RESOURCE_EXHAUSTED;
    }

    /** Drops the pod's own labels, and the annotations, which are kept as unknown fields. */
    private static Cri.PodSandbox trim(Cri.PodSandbox sandbox) {
        return Cri.PodSandbox.newBuilder()
                .setId(sandbox.getId())
                .setMetadata(sandbox.getMetadata())
                .setStateValue(sandbox.getStateValue())
                .setCreatedAt(sandbox.getCreatedAt())
                .putAllLabels(
                        Maps.filterKeys(
                                sandbox.getLabelsMap(), key -> key.startsWith("io.kubernetes.")))
                .build();
    }

    private static Cri.Container trim(Cri.Container container) {
        return Cri.Container.newBuilder()
                .setId(container.getId())
                .setPodSandboxId(container.getPodSandboxId())
                .setMetadata(container.getMetadata())
                .setImageRef(container.getImageRef())
                .setStateValue(container.getStateValue())
                .setCreatedAt(container.getCreatedAt())
                .putAllLabels(container.getLabelsMap())
                .build();
    }

    private static final class Listing<T> {
        final Call<T> call;
        private final Function<T, Map<String, String>> labels;
        private final UnaryOperator<T> trim;

        /** By pod uid, the number of the last response that showed the pod. */
        private final Map<String, Long> seen = new ConcurrentHashMap<>();

        private final AtomicLong responses = new AtomicLong();
        private final AtomicBoolean tooLarge = new AtomicBoolean();

        Listing(Call<T> call, Function<T, Map<String, String>> labels, UnaryOperator<T> trim) {
            this.call = call;
            this.labels = labels;
            this.trim = trim;
        }

        List<T> all() throws InterruptedException {
            long before = responses.get();
            List<T> items = remember(wholeOrByPod());
            seen.values().removeIf(response -> response <= before);
            return items;
        }

        private List<T> wholeOrByPod() throws InterruptedException {
            try {
                List<T> items = call.list(Map.of());
                tooLarge.set(false);
                return items;
            } catch (CriException e) {
                if (!isTooLarge(e)) {
                    throw e;
                }
                if (!tooLarge.getAndSet(true)) {
                    log.atWarn()
                            .addKeyValue("reason", e.description())
                            .log("container runtime list is too large; listing pod by pod");
                }
                return ofPods(seen.keySet());
            }
        }

        List<T> ofPods(Set<String> podUids) throws InterruptedException {
            var items = new ArrayList<T>();
            for (String uid : podUids) {
                try {
                    call.list(Map.of(POD_UID, uid)).stream().map(trim).forEach(items::add);
                } catch (CriException e) {
                    // Skip a pod that is too large alone. Its worker reports the same error.
                    if (!isTooLarge(e)) {
                        throw e;
                    }
                }
            }
            return items;
        }

        List<T> remember(List<T> items) {
            long response = responses.incrementAndGet();
            podUidsOf(items).forEach(uid -> seen.merge(uid, response, Math::max));
            return items;
        }

        List<String> podUidsOf(List<T> items) {
            return items.stream()
                    .map(item -> labels.apply(item).get(POD_UID))
                    .filter(Objects::nonNull)
                    .toList();
        }
    }
}
