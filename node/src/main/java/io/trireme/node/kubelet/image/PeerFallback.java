package io.trireme.node.kubelet.image;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.events.EventRecorder;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A pull that turns to other nodes when the registry is unavailable. A registry that responds
 * always decides, however slow its downloads are.
 *
 * <p>CRI reports no progress, so a pull that waits for a silent registry looks like a large
 * download. A probe tells them apart. The registry is tried throughout the transfer, and the first
 * result counts. Any thread may call it.
 */
final class PeerFallback {
    private static final Logger log = LoggerFactory.getLogger(PeerFallback.class);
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

    private final PeerImages peers;
    private final Timing timing;

    /** By registry. The pulls share them, since each pod of a full node may be waiting for one. */
    private final Map<String, CompletableFuture<Boolean>> probes = new ConcurrentHashMap<>();

    /** Never closed: each probe ends at its timeout. */
    private final Tasks probing = new Tasks();

    PeerFallback(PeerImages peers, Timing timing) {
        this.peers = peers;
        this.timing = timing;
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
        var query =
                new ImageSources.Query(
                        pod.getMetadata().getNamespace(), pod.getMetadata().getName(), image);
        try (var tasks = new Tasks()) {
            CompletableFuture<Cri.Image> pull = start(tasks, registry);
            for (Duration pause = timing.firstProbe(); ; pause = timing.probePeriod()) {
                boolean silent = !await(pull, pause) && isSilent(image, probe, pull);
                boolean failed = pull.isDone();
                if (isDecided(pull)) {
                    return result(pull);
                }
                if (!silent && !failed) {
                    continue;
                }
                if (failed && pull.exceptionNow() instanceof CriException e) {
                    warnUnavailable(pod, image, e.description(), events);
                }
                CompletableFuture<PulledImage> transfer = start(tasks, () -> peers.fetch(query));
                pull = awaitTransfer(transfer, pull, () -> start(tasks, registry));
                if (isDecided(pull)) {
                    return result(pull);
                }
                if (!transfer.isCompletedExceptionally()) {
                    if (!failed) {
                        warnUnavailable(pod, image, "it does not respond", events);
                    }
                    return transfer.resultNow();
                }
                Throwable cause = transfer.exceptionNow();
                String message =
                        "No node has sent image \"%s\": %s"
                                .formatted(
                                        image,
                                        cause instanceof IOException ? cause.getMessage() : cause);
                if (!failed) {
                    // No Event: on a slow link, the probe of a working registry times out too.
                    log.atInfo().addKeyValue("reason", message).log("waiting for a registry");
                    continue;
                }
                events.warning(pod, "ImageTransferFailed", message);
                if (pull.isDone()) {
                    return result(pull);
                }
            }
        }
    }

    private static void warnUnavailable(Pod pod, String image, String cause, EventRecorder events) {
        events.warning(
                pod,
                "RegistryUnavailable",
                "Asking other nodes for image \"%s\", because its registry is unavailable: %s"
                        .formatted(image, cause));
    }

    /**
     * Waits until the transfer ends or the registry decides, and returns the latest pull. A failed
     * pull is repeated, so a stalling sender holds up nothing once the registry is back.
     */
    private CompletableFuture<Cri.Image> awaitTransfer(
            CompletableFuture<?> transfer,
            CompletableFuture<Cri.Image> first,
            Supplier<CompletableFuture<Cri.Image>> again)
            throws InterruptedException {
        for (var pull = first; ; pull = again.get()) {
            awaitDone(CompletableFuture.anyOf(transfer, pull));
            if (isDecided(pull) || await(transfer, timing.probePeriod())) {
                return pull;
            }
        }
    }

    private boolean isSilent(String image, Callable<?> probe, CompletableFuture<?> pull)
            throws InterruptedException {
        probes.values().removeIf(CompletableFuture::isDone);
        CompletableFuture<Boolean> silent =
                probes.computeIfAbsent(
                        ImageReference.parse(image).orElseThrow().registry(),
                        _ -> start(probing, () -> getsNoResponse(probe)));
        awaitDone(CompletableFuture.anyOf(silent, pull));
        return silent.getNow(false);
    }

    private boolean getsNoResponse(Callable<?> probe) throws InterruptedException {
        try (var tasks = new Tasks()) {
            CompletableFuture<?> response = start(tasks, probe);
            // Any status is a response: a caching mirror may give 500 for the absent digest.
            return !await(response, timing.probeTimeout())
                    || (response.isCompletedExceptionally()
                            && String.valueOf(response.exceptionNow().getMessage())
                                    .contains(NO_RESPONSE));
        }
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
