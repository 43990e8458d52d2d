package io.trireme.node.kubelet.volumecopy;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.text.GoDuration;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.kubelet.pod.ContainerStatuses;
import io.trireme.node.kubelet.pod.PodContainer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The commands that pods name in Velero's annotations, to run before and after a copy. */
record BackupHooks(ContainerRuntime runtime) {
    private static final Logger log = LoggerFactory.getLogger(BackupHooks.class);
    private static final Duration TIMEOUT_MAX = Duration.ofMinutes(10);

    /** Runs the work between the hooks. A pod whose first hook began also gets its second. */
    <T> T around(List<Pod> pods, Supervised.Work<T> work) throws IOException, InterruptedException {
        if (pods.isEmpty()) {
            return work.run();
        }
        Pod pod = pods.getFirst();
        try (Closeable _ = () -> runAfter(pod)) {
            run(pod, "pre");
            return around(pods.subList(1, pods.size()), work);
        }
    }

    private void runAfter(Pod pod) throws IOException {
        try {
            run(pod, "post");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted in the post hook");
        }
    }

    private void run(Pod pod, String when) throws IOException, InterruptedException {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        String prefix = when + ".hook.backup.velero.io/";
        String command = annotations.getOrDefault(prefix + "command", "").strip();
        String container =
                annotations.getOrDefault(
                        prefix + "container", pod.getSpec().getContainers().getFirst().getName());
        if (command.isEmpty()) {
            return;
        }
        Optional<String> failure =
                findFailure(
                        pod,
                        container,
                        command,
                        annotations.getOrDefault(prefix + "timeout", "30s"));
        if (failure.isEmpty()) {
            return;
        }
        String text =
                "the %s hook of pod %s failed: %s"
                        .formatted(when, pod.getMetadata().getName(), failure.get());
        if (!"Continue".equalsIgnoreCase(annotations.get(prefix + "on-error"))) {
            throw new IOException(text);
        }
        log.atWarn().addKeyValue("reason", text).log("ignoring a failed backup hook");
    }

    /**
     * The command's output is left out, because the reason is shown to more than the pod's owner.
     */
    private Optional<String> findFailure(Pod pod, String container, String command, String timeout)
            throws InterruptedException {
        Optional<ContainerStatus> status = ContainerStatuses.find(pod.getStatus(), container);
        if (PodContainer.of(pod).stream().noneMatch(one -> one.name().equals(container))) {
            return Optional.of("it has no container " + container);
        } else if (GoDuration.findProblem(timeout).isPresent()) {
            return Optional.of("its timeout must be a duration such as 30s");
        } else if (status.map(ContainerStatus::getState)
                .map(ContainerState::getRunning)
                .isEmpty()) {
            // Nothing in it has data in memory.
            return Optional.empty();
        }
        try {
            List<String> arguments =
                    command.startsWith("[")
                            ? List.of(JsonMapper.shared().readValue(command, String[].class))
                            : List.of(command);
            long seconds =
                    Math.clamp(GoDuration.parse(timeout).toSeconds(), 1, TIMEOUT_MAX.toSeconds());
            int code =
                    runtime.execSync(
                                    ContainerStatuses.runtimeId(status.orElseThrow()),
                                    arguments,
                                    Duration.ofSeconds(seconds))
                            .getExitCode();
            return code == 0 ? Optional.empty() : Optional.of("it exited with code " + code);
        } catch (JacksonException _) {
            return Optional.of("its command must be one program, or a JSON array of strings");
        } catch (CriException e) {
            return Optional.of(e.getMessage());
        }
    }
}
