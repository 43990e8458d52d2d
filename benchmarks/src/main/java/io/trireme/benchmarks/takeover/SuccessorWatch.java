package io.trireme.benchmarks.takeover;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.chaostests.cluster.Manifests;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.WatchOptions;
import io.trireme.client.WatchedEvent;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Keeps the Deployment controller busy and sees, at a server that stays, when another leader takes
 * the controllers' Lease and when it first writes. Each change of a Deployment's spec makes the
 * controller write {@code status.observedGeneration}; what has a higher resourceVersion than the
 * new holder's Lease is the new leader's work, since the old one's is refused from then on.
 *
 * <p>The Deployments are changed in turn, so that each rests for half a second. With a single one
 * the controller's write lost the race against the next change, again and again.
 */
final class SuccessorWatch implements AutoCloseable {
    /** Nothing else may have Deployments in this namespace. */
    private static final String NAMESPACE = "default";

    private static final String LEASE_NAMESPACE = "kube-system";
    private static final String LEASE = "kube-controller-manager";
    private static final int DEPLOYMENTS = 25;
    private static final Duration PULSE = Duration.ofMillis(20);
    private static final Duration WATCH_LIMIT = Duration.ofMinutes(10);

    private record Write(long revision, long atNanos) {}

    private final HttpTransport transport;
    private final ApiClient client;
    private final List<Thread> threads = new ArrayList<>();

    /** The controllers' writes; guarded by this object, as are all below. */
    private final List<Write> writes = new ArrayList<>();

    private String holder = "";
    private Optional<Write> takeover = Optional.empty();

    /** By the Deployment's name. */
    private final Map<String, Long> observedGenerations = new HashMap<>();

    private Optional<Throwable> failure = Optional.empty();

    private SuccessorWatch(HttpTransport transport) {
        this.transport = transport;
        this.client = new ApiClient(transport);
    }

    /**
     * When a successor was at work, by {@code System.nanoTime}.
     *
     * @param leadsNanos the Lease names it
     * @param wroteNanos it has written something else
     */
    record Times(long leadsNanos, long wroteNanos) {}

    /** What there has to be before {@link #open}. */
    static String manifests() {
        return IntStream.range(0, DEPLOYMENTS)
                .mapToObj(i -> Manifests.deployment(name(i), 0, "example.test/main:1", 0))
                .collect(Collectors.joining("---\n"));
    }

    private static String name(int number) {
        return "pulse-" + number;
    }

    /**
     * @param server one that stays
     */
    static SuccessorWatch open(RunningCluster cluster, String server) throws IOException {
        var address = List.of(cluster.apiAddress(server));
        var watch =
                new SuccessorWatch(
                        new HttpTransport(HttpTransportConfig.of(address, cluster.adminTls())));
        watch.start(
                "lease",
                () -> watch.follow(Lease.class, LEASE_NAMESPACE, "metadata.name=" + LEASE));
        watch.start("status", () -> watch.follow(Deployment.class, NAMESPACE, ""));
        watch.start("pulse", watch::pulse);
        return watch;
    }

    /** A thread's work; ends by an interrupt. */
    private interface Body {
        void run() throws InterruptedException;
    }

    private void start(String name, Body body) {
        threads.add(
                Thread.ofVirtual()
                        .name(name)
                        .start(() -> {
                            try {
                                body.run();
                            } catch (InterruptedException _) {
                                // Being closed.
                            } catch (RuntimeException e) {
                                failed(e);
                            }
                        }));
    }

    private synchronized void failed(Throwable reason) {
        failure = Optional.of(reason);
        notifyAll();
    }

    private <T extends HasMetadata> void follow(Class<T> type, String namespace, String fields)
            throws InterruptedException {
        var options = new WatchOptions("", fields, "", false, WATCH_LIMIT);
        try (var watch = client.resource(type).watch(namespace, options)) {
            for (var event = watch.next(); event.isPresent(); event = watch.next()) {
                see(event.get());
            }
        }
        throw new IllegalStateException("a watch ended: " + type.getSimpleName());
    }

    private synchronized void see(WatchedEvent<?> event) {
        long now = System.nanoTime();
        if (event.kind() == WatchedEvent.Kind.BOOKMARK) {
            return;
        }
        long revision = Long.parseLong(event.object().getMetadata().getResourceVersion());
        switch (event.object()) {
            case Lease lease -> {
                String identity =
                        Optional.ofNullable(lease.getSpec().getHolderIdentity()).orElse("");
                if (!identity.isEmpty() && !identity.equals(holder)) {
                    takeover = holder.isEmpty() ? takeover : Optional.of(new Write(revision, now));
                    holder = identity;
                }
            }
            case Deployment deployment -> {
                Long observed = deployment.getStatus().getObservedGeneration();
                Long before = observedGenerations.put(deployment.getMetadata().getName(), observed);
                if (before != null && !before.equals(observed)) {
                    writes.add(new Write(revision, now));
                }
            }
            case HasMetadata other -> throw new IllegalStateException("not watched: " + other);
        }
        notifyAll();
    }

    private void pulse() throws InterruptedException {
        for (int i = 0; ; i++) {
            // A value that an earlier watch has left would change nothing, and cause no work.
            String patch =
                    "{\"spec\":{\"revisionHistoryLimit\":%d}}"
                            .formatted(System.currentTimeMillis() % Integer.MAX_VALUE);
            try {
                client.resource(Deployment.class)
                        .patch(
                                new ObjectKey(NAMESPACE, name(i % DEPLOYMENTS)),
                                PatchType.MERGE,
                                patch.getBytes(StandardCharsets.UTF_8));
            } catch (ApiUnreachableException _) {
                // The store has no leader just now; the next pulse comes soon.
            } catch (ApiClientException e) {
                if (e.code() < 500 && !e.isConflict() && !e.isTooManyRequests()) {
                    throw e;
                }
            }
            Thread.sleep(PULSE);
        }
    }

    /** Waits until the present leader is seen at work. */
    synchronized void awaitWork(Duration limit) throws InterruptedException {
        long since = System.nanoTime();
        await(limit, "no work of the controllers", () -> !holder.isEmpty() && wroteSince(since));
        takeover = Optional.empty();
        writes.clear();
    }

    private boolean wroteSince(long nanos) {
        return !writes.isEmpty() && writes.getLast().atNanos() > nanos;
    }

    /** Waits for another leader than the one that {@link #awaitWork} saw. */
    synchronized Times awaitSuccessor(Duration limit) throws InterruptedException {
        await(limit, "no successor", () -> firstWrite().isPresent());
        return new Times(takeover.orElseThrow().atNanos(), firstWrite().orElseThrow().atNanos());
    }

    private Optional<Write> firstWrite() {
        return takeover.flatMap(lease ->
                writes.stream().filter(write -> write.revision() > lease.revision()).findFirst());
    }

    private interface Condition {
        boolean holds();
    }

    private void await(Duration limit, String what, Condition condition)
            throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!condition.holds()) {
            long left = deadline - System.nanoTime();
            if (failure.isPresent() || left <= 0) {
                throw new AssertionError(what + " within " + limit, failure.orElse(null));
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
        transport.close();
    }
}
