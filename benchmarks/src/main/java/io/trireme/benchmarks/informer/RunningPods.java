package io.trireme.benchmarks.informer;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.trireme.client.ApiClient;
import io.trireme.client.json.ObjectCodec;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Makes pods as they are in a cluster at work, {@value #OF_ONE_TEMPLATE} of each template: labels,
 * environment, requests, probes, a token volume with a name of its own, and a status with times,
 * addresses and container ids. No scheduler takes them.
 */
final class RunningPods {
    private static final int OF_ONE_TEMPLATE = 100;
    private static final int WRITERS = 64;
    private static final String SPEC =
            """
            {"apiVersion":"v1","kind":"Pod","metadata":{"name":"web-TEMPLATE-NUMBER","namespace":"default",
            "generateName":"web-TEMPLATE-","labels":{"app":"web-TEMPLATE","tier":"front","pod-template-hash":"5d8f7c9b4-TEMPLATE"},
            "annotations":{"example.test/checksum":"sha256-TEMPLATE"}},
            "spec":{"schedulerName":"nobody","automountServiceAccountToken":false,"terminationGracePeriodSeconds":30,
            "volumes":[{"name":"kube-api-access-NUMBER","projected":{"defaultMode":420,"sources":[
            {"serviceAccountToken":{"expirationSeconds":3607,"path":"token"}},
            {"configMap":{"name":"kube-root-ca.crt","items":[{"key":"ca.crt","path":"ca.crt"}]}},
            {"downwardAPI":{"items":[{"path":"namespace","fieldRef":{"apiVersion":"v1","fieldPath":"metadata.namespace"}}]}}]}}],
            "containers":[{"name":"main","image":"example.test/web:TEMPLATE","ports":[{"name":"http","containerPort":8080}],
            "env":[{"name":"LOG_LEVEL","value":"info"},{"name":"REGION","value":"eu-1"},{"name":"PORT","value":"8080"}],
            "resources":{"requests":{"cpu":"100m","memory":"128Mi"},"limits":{"memory":"256Mi"}},
            "readinessProbe":{"httpGet":{"path":"/ready","port":8080},"periodSeconds":5},
            "livenessProbe":{"httpGet":{"path":"/live","port":8080},"periodSeconds":10},
            "volumeMounts":[{"name":"kube-api-access-NUMBER","readOnly":true,"mountPath":"/var/run/secrets/kubernetes.io/serviceaccount"}]}]}}
            """;
    private static final String STATUS =
            """
            {"phase":"Running","hostIP":"192.0.2.NODE","hostIPs":[{"ip":"192.0.2.NODE"}],"podIP":"ADDRESS",
            "podIPs":[{"ip":"ADDRESS"}],"startTime":"2026-12-01T10:MINUTE:SECOND_Z","qosClass":"Burstable","conditions":[
            {"type":"PodReadyToStartContainers","status":"True","lastTransitionTime":"2026-12-01T10:MINUTE:SECOND_Z"},
            {"type":"Initialized","status":"True","lastTransitionTime":"2026-12-01T10:MINUTE:SECOND_Z"},
            {"type":"Ready","status":"True","lastTransitionTime":"2026-12-01T10:MINUTE:SECOND_Z"},
            {"type":"ContainersReady","status":"True","lastTransitionTime":"2026-12-01T10:MINUTE:SECOND_Z"},
            {"type":"PodScheduled","status":"True","lastTransitionTime":"2026-12-01T10:MINUTE:SECOND_Z"}],
            "containerStatuses":[{"name":"main","ready":true,"started":true,"restartCount":0,"image":"example.test/web:TEMPLATE",
            "imageID":"example.test/web@sha256:TEMPLATE","containerID":"containerd://NUMBER","state":{"running":{"startedAt":"2026-12-01T10:MINUTE:SECOND_Z"}}}]}
            """;

    private RunningPods() {}

    /**
     * @throws IllegalStateException if one could not be made
     */
    static void make(ApiClient client, int count) throws InterruptedException {
        var pods = client.resource(Pod.class);
        var next = new AtomicInteger();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var writers =
                    IntStream.range(0, WRITERS)
                            .<Future<?>>mapToObj(_ ->
                                    threads.submit(() -> {
                                        for (int i = next.getAndIncrement();
                                                i < count;
                                                i = next.getAndIncrement()) {
                                            var pod = pods.create(pod(i));
                                            pod.setStatus(status(i));
                                            pods.updateStatus(pod);
                                        }
                                        return null;
                                    }))
                            .toList();
            for (var writer : writers) {
                writer.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("a pod could not be made", e.getCause());
        }
    }

    static Pod pod(int number) {
        return ObjectCodec.read(filled(SPEC, number), Pod.class);
    }

    private static PodStatus status(int number) {
        return ObjectCodec.read(filled(STATUS, number), PodStatus.class);
    }

    private static byte[] filled(String text, int number) {
        // As long as real ones are: a container's id has 64 digits.
        String id = "%064x".formatted(number * 2_654_435_761L);
        return text.replace("containerd://NUMBER", "containerd://" + id)
                .replace("TEMPLATE", Integer.toString(number / OF_ONE_TEMPLATE))
                .replace("NUMBER", "%05x".formatted(number))
                .replace("NODE", Integer.toString(number % 250))
                .replace(
                        "ADDRESS",
                        "10.%d.%d.%d".formatted(number >> 16, number >> 8 & 255, number & 255))
                .replace("MINUTE", "%02d".formatted(number / 60 % 60))
                .replace("SECOND_", "%02d".formatted(number % 60))
                .getBytes(StandardCharsets.UTF_8);
    }
}
