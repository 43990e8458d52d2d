package io.trireme.node.kubelet.image;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.events.EventRecorder;
import io.trireme.common.loop.Backoff;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.Problem;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/** The images of one pod, with its running pulls and their back-off. One worker calls it. */
public final class PodImages {
    /** Fewer than the node has, so that one pod's slow registry leaves pulls for the others. */
    private static final int PARALLEL_PULLS_MAX = 2;

    private static final Duration BACKOFF_MIN = Duration.ofSeconds(10);
    private static final Duration BACKOFF_MAX = Duration.ofMinutes(5);

    /** The time for which a failure shows as ErrImagePull before it turns into ImagePullBackOff. */
    private static final Duration ERROR_SHOWN = Duration.ofSeconds(5);

    /**
     * An image that a container or a volume needs.
     *
     * @param fieldPath of the container or volume
     */
    public record Request(String fieldPath, String image, String pullPolicy) {
        ImageReference reference() {
            return ImageReference.parse(image).orElseThrow();
        }
    }

    private record Failure(String message, Deadline at, Deadline retry) {}

    /** The pull's thread writes the volatile fields, and then wakes the worker. */
    private static final class Pull {
        final Backoff backoff = new Backoff(BACKOFF_MIN, BACKOFF_MAX);
        volatile boolean running;
        volatile Optional<Cri.Image> image = Optional.empty();
        volatile Optional<Failure> failure = Optional.empty();
        Optional<Thread> thread = Optional.empty();
        boolean backoffReported;
    }

    private final ImagePuller puller;
    private final EventRecorder recorder;
    private final Tasks tasks;
    private final Wakeup worker;
    private final Semaphore slots = new Semaphore(PARALLEL_PULLS_MAX, true);
    private final Map<Request, Pull> pulls = new HashMap<>();

    public PodImages(ImagePuller puller, EventRecorder recorder, Tasks tasks, Wakeup worker) {
        this.puller = puller;
        this.recorder = recorder;
        this.tasks = tasks;
        this.worker = worker;
    }

    /** The field path of an image volume. */
    public static String volumePath(String name) {
        return "spec.volumes{" + name + "}";
    }

    /** Returns at once, and starts a pull if the policy asks for one. */
    public ImageOutcome ensure(Pod pod, Request request, Cri.PodSandboxConfig sandbox)
            throws InterruptedException {
        EventRecorder events = recorder.forField(request.fieldPath());
        String image = request.image();
        if (ImageReference.parse(image).isEmpty()) {
            String message =
                    "Failed to apply default image tag \"%s\": couldn't parse image name \"%s\": invalid reference format"
                            .formatted(image, image);
            events.warning(pod, "InspectFailed", message);
            return new ImageOutcome.Unavailable(
                    new Problem("InvalidImageName", message), BACKOFF_MAX);
        }
        cancel(old -> old.fieldPath().equals(request.fieldPath()) && !old.equals(request));
        Pull pull = pulls.computeIfAbsent(request, _ -> new Pull());
        if (pull.running) {
            return new ImageOutcome.Pulling();
        }
        if (pull.image.isEmpty() && !"Always".equals(request.pullPolicy())) {
            pull.image = puller.findUsable(pod, request);
            pull.image.ifPresent(_ ->
                    events.normal(
                            pod,
                            "Pulled",
                            "Container image \"" + image + "\" already present on machine"));
        }
        if (pull.image.isPresent()) {
            return new ImageOutcome.Ready(pull.image.get());
        }
        if ("Never".equals(request.pullPolicy())) {
            String message =
                    "Container image \""
                            + image
                            + (puller.isPresent(image)
                                    ? "\" needs the pod's own pull secret, which the pull policy Never cannot check"
                                    : "\" is not present with pull policy of Never");
            events.warning(pod, "ErrImageNeverPull", message);
            return new ImageOutcome.Unavailable(
                    new Problem("ErrImageNeverPull", message), BACKOFF_MIN);
        }
        Optional<Failure> failure = pull.failure.filter(last -> !last.retry().passed());
        if (failure.isPresent()) {
            return backOff(pod, request, pull, failure.get());
        }
        pull.running = true;
        pull.backoffReported = false;
        pull.thread =
                Optional.of(
                        tasks.start("image-pull", () -> pull(pod, request, sandbox, pull, events)));
        return new ImageOutcome.Pulling();
    }

    /** Ends the use of an image for one start; the next start applies the pull policy again. */
    public void release(String fieldPath) {
        cancel(request -> request.fieldPath().equals(fieldPath));
    }

    public void cancelAll() {
        cancel(_ -> true);
    }

    private void cancel(Predicate<Request> which) {
        for (var request : List.copyOf(pulls.keySet())) {
            if (which.test(request)) {
                pulls.remove(request).thread.ifPresent(Thread::interrupt);
            }
        }
    }

    private ImageOutcome backOff(Pod pod, Request request, Pull pull, Failure failure) {
        Duration shownFor = ERROR_SHOWN.minus(failure.at().elapsed());
        if (shownFor.isPositive()) {
            return new ImageOutcome.Unavailable(
                    new Problem("ErrImagePull", failure.message()), shownFor);
        }
        String message = "Back-off pulling image \"" + request.image() + "\"";
        if (!pull.backoffReported) {
            pull.backoffReported = true;
            recorder.forField(request.fieldPath()).normal(pod, "BackOff", message);
            recorder.forField(request.fieldPath())
                    .warning(pod, "Failed", "Error: ImagePullBackOff");
        }
        return new ImageOutcome.Unavailable(
                new Problem("ImagePullBackOff", message + ": ErrImagePull: " + failure.message()),
                failure.retry().left());
    }

    private void pull(
            Pod pod, Request request, Cri.PodSandboxConfig sandbox, Pull pull, EventRecorder events)
            throws InterruptedException {
        String image = request.image();
        slots.acquire();
        events.normal(pod, "Pulling", "Pulling image \"" + image + "\"");
        var began = Deadline.now();
        try {
            PulledImage pulled = puller.pull(pod, request, sandbox, events);
            String source = pulled.peer().map(node -> " from node " + node).orElse("");
            events.normal(
                    pod,
                    "Pulled",
                    "Successfully pulled image \"%s\"%s in %dms. Image size: %d bytes."
                            .formatted(
                                    image,
                                    source,
                                    began.elapsed().toMillis(),
                                    pulled.image().getSize()));
            pull.image = Optional.of(pulled.image());
        } catch (RuntimeException e) {
            String message =
                    e instanceof CriException failure ? failure.description() : e.toString();
            events.warning(pod, "Failed", "Failed to pull image \"" + image + "\": " + message);
            events.warning(pod, "Failed", "Error: ErrImagePull");
            pull.failure =
                    Optional.of(
                            new Failure(message, Deadline.now(), Deadline.in(pull.backoff.next())));
        } finally {
            slots.release();
            pull.running = false;
            worker.signal();
        }
    }
}
