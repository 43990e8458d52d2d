package io.trireme.operations.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.kubelet.image.BusyboxImages;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The pod of a check. It logs its name and serves it over HTTP, and is also valid as a static pod.
 */
final class ProbePod {
    static final int PORT = 8080;
    static final long MEMORY_LIMIT_BYTES = 64 << 20;

    /** The pod exits after this time, in case the command was killed. */
    static final Duration LIFETIME = Duration.ofHours(1);

    private static final String SCRIPT =
            "trap 'exit 0' TERM; cat /www/name; echo; httpd -p %d -h /www || exit; sleep %d & wait"
                    .formatted(PORT, LIFETIME.toSeconds());

    /** It requests nothing, so that any node below its pod limit has room for it. */
    private static final String MANIFEST =
            """
            {"apiVersion": "v1", "kind": "Pod", "metadata": {}, "spec": {
              "restartPolicy": "Never",
              "terminationGracePeriodSeconds": 1,
              "automountServiceAccountToken": false,
              "enableServiceLinks": false,
              "tolerations": [{"operator": "Exists"}],
              "containers": [{
                "name": "check", "image": "%s", "command": ["sh", "-c", "%s"],
                "resources": {"requests": {"memory": "0"}, "limits": {"memory": "%d"}},
                "volumeMounts": [
                  {"name": "www", "mountPath": "/www"}, {"name": "scratch", "mountPath": "/scratch"}]}],
              "volumes": [
                {"name": "scratch", "emptyDir": {}},
                {"name": "www", "downwardAPI": {
                  "items": [{"path": "name", "fieldRef": {"fieldPath": "metadata.name"}}]}}]}}
            """
                    .formatted(BusyboxImages.BUSYBOX, SCRIPT, MEMORY_LIMIT_BYTES);

    private ProbePod() {}

    static Pod of(String name, String node) {
        Pod pod = ObjectCodec.read(MANIFEST.getBytes(UTF_8), Pod.class);
        pod.getMetadata().setName(name);
        pod.getMetadata().setLabels(Map.of(CheckPods.LABEL, name));
        pod.getSpec().setNodeName(node);
        return pod;
    }

    static boolean hasSandbox(Pod pod) {
        return pod.getStatus().getConditions().stream()
                .anyMatch(condition ->
                        "PodReadyToStartContainers".equals(condition.getType())
                                && "True".equals(condition.getStatus()));
    }

    /** The failure that a pod's status shows. */
    static Optional<String> findFailure(Pod pod) {
        var status = pod.getStatus();
        if (status.getMessage() != null) {
            return Optional.of(status.getReason() + ": " + status.getMessage());
        }
        for (var container : status.getContainerStatuses()) {
            var waiting = container.getState().getWaiting();
            if (waiting != null && waiting.getMessage() != null) {
                return Optional.of(waiting.getReason() + ": " + waiting.getMessage());
            }
            var exit = container.getState().getTerminated();
            if (exit != null) {
                return Optional.of(
                        "the container exited with code %d: %s"
                                .formatted(
                                        exit.getExitCode(),
                                        Objects.toString(exit.getMessage(), exit.getReason())));
            }
        }
        return Optional.empty();
    }
}
