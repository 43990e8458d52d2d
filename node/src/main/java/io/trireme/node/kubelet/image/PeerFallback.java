package io.trireme.node.kubelet.image;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.events.EventRecorder;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.task.Tasks;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * A pull that turns to other nodes when the registry is unavailable. A registry that responds
 * always decides, however slow its downloads are.
 *
 * <p>CRI reports no progress, so a pull that waits for a silent registry looks like a large
 * download. A probe tells them apart. The pull goes on during the transfer, and the first result
 * counts.
 */
record PeerFallback(PeerImages peers, Timing timing) {
    private static final String NO_RESPONSE = "failed to do request";

    /** containerd reports these only as text. Each has a space, which no image name can have. */
    private static final Pattern UNAVAILABLE =
            Pattern.compile(
                    NO_RESPONSE
                            + "|dial tcp|read tcp|i/o timeout|connection reset|: EOF"
                            + "|unexpected EOF|deadline exceeded|no progress|: (429|5\\d\\d) ");

    private static final Pattern FINAL = Pattern.compile(": not found|: 40[134] |access denied");

    /**
     * @param firstProbe the time that a pull gets before the first probe
     */
    record Timing(Duration firstProbe, Duration probeTimeout, Duration probePeriod) {
        static final Timing DEFAULT =
                new Timing(Duration.ofSeconds(1), Duration.ofSeconds(3), Duration.ofSeconds(20));
    }

    static boolean isUnavailable(Throwable failure) {
        return failure instanceof CriException cri
                && UNAVAILABLE.matcher(cri.description()).find()
                && !FINAL.matcher(cri.description()).find();
    }

    /**
     * @param probe a short request to the same registry
     * @throws CriException the registry's failure
     */
    PulledImage pull(
            Pod pod,
            String image,
            Callable<Cri.Image> registry,
            Callable<?> probe,
            EventRecorder events)
            throws InterruptedException {
        try (var tasks = new Tasks()) {
            CompletableFuture<Cri.Image> pull = start(tasks, registry);
            for (Duration pause = timing.firstProbe(); ; pause = timing.probePeriod()) {
                boolean silent = !await(pull, pause) && isSilent(probe, pull);
                boolean ended = pull.isDone();
                if ((silent || ended) && !isDecided(pull)) {
                    Optional<PulledImage> fetched = fetch(pod, image, pull, tasks, events);
                    if (fetched.isPresent()) {
                        return fetched.get();
                    }
                }
                if (ended || isDecided(pull)) {
                    return result(pull);
                }
            }
        }
    }

    private boolean isSilent(Callable<?> probe, CompletableFuture<?> pull)
            throws InterruptedException {
        try (var tasks = new Tasks()) {
            CompletableFuture<?> response = start(tasks, probe);
            // Any status is a response: a caching mirror may give 500 for the absent digest.
            return !await(CompletableFuture.anyOf(response, pull), timing.probeTimeout())
                    || (response.isCompletedExceptionally()
                            && String.valueOf(response.exceptionNow().getMessage())
                                    .contains(NO_RESPONSE));
        }
    }

    /** Empty if the registry has decided meanwhile, or no node has sent the image. */
    private Optional<PulledImage> fetch(
            Pod pod, String image, CompletableFuture<?> pull, Tasks tasks, EventRecorder events)
            throws InterruptedException {
        String cause =
                pull.isCompletedExceptionally() && pull.exceptionNow() instanceof CriException e
                        ? e.description()
                        : "it does not respond";
        events.warning(
                pod,
                "RegistryUnavailable",
                "Asking other nodes for image \"%s\", because its registry is unavailable: %s"
                        .formatted(image, cause));
        var query =
                new ImageSources.Query(
                        pod.getMetadata().getNamespace(), pod.getMetadata().getName(), image);
        CompletableFuture<PulledImage> transfer = start(tasks, () -> peers.fetch(query));
        awaitDone(CompletableFuture.anyOf(transfer, pull));
        if (isDecided(pull)) {
            return Optional.empty();
        }
        awaitDone(transfer);
        if (!transfer.isCompletedExceptionally()) {
            return Optional.of(transfer.resultNow());
        }
        Throwable failure = transfer.exceptionNow();
        events.warning(
                pod,
                "ImageTransferFailed",
                "No node has sent image \"%s\": %s"
                        .formatted(
                                image,
                                failure instanceof IOException ? failure.getMessage() : failure));
        return Optional.empty();
    }

    /** Whether the call has ended in a way that other nodes must not change. */
    private static boolean isDecided(CompletableFuture<?> call) {
        return call.isDone()
                && !(call.isCompletedExceptionally() && isUnavailable(call.exceptionNow()));
    }

    private static PulledImage result(CompletableFuture<Cri.Image> pull) {
        if (pull.isCompletedExceptionally()) {
            throw pull.exceptionNow() instanceof RuntimeException failure
                    ? failure
                    : new IllegalStateException(pull.exceptionNow());
        }
        return new PulledImage(pull.resultNow(), Optional.empty());
    }

    private static <T> CompletableFuture<T> start(Tasks tasks, Callable<T> work) {
        var result = new CompletableFuture<T>();
        tasks.start(
                "image-pull",
                () -> {
                    try {
                        result.complete(work.call());
                    } catch (Exception e) {
                        result.completeExceptionally(e);
                    }
                });
        return result;
    }

    /** Pulls and transfers have timeouts of their own. */
    private static void awaitDone(CompletableFuture<?> call) throws InterruptedException {
        var _ = await(call, Duration.ofMillis(Long.MAX_VALUE));
    }

    private static boolean await(CompletableFuture<?> call, Duration timeout)
            throws InterruptedException {
        try {
            call.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException _) {
            return true;
        } catch (TimeoutException _) {
            return false;
        }
    }
}
