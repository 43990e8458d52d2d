package io.trireme.chaostests.nodes;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.NamespacedKubernetesClient;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.trireme.chaostests.cluster.Kubectl;
import io.trireme.chaostests.cluster.TriremeScript;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One test's namespace on the real nodes. It is deleted, with its pods, after the test. */
final class TestNamespace implements AutoCloseable {
    /** Far more than anything takes on an idle machine. */
    static final Duration LIMIT = Duration.ofMinutes(2);

    private final RealNodes nodes;
    private final String name;

    private TestNamespace(RealNodes nodes, String name) {
        this.nodes = nodes;
        this.name = name;
    }

    static TestNamespace create(RealNodes nodes) {
        var namespace =
                new NamespaceBuilder()
                        .withNewMetadata()
                        .withGenerateName("test-")
                        .endMetadata()
                        .build();
        String name = nodes.client().resource(namespace).create().getMetadata().getName();
        // Pods are rejected until their service account exists.
        await().until(() ->
                nodes.client().serviceAccounts().inNamespace(name).withName("default").get()
                        != null);
        return new TestNamespace(nodes, name);
    }

    /** Awaitility with a limit that holds on a busy machine. */
    static ConditionFactory await() {
        return Awaitility.await()
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .pollInSameThread();
    }

    String name() {
        return name;
    }

    NamespacedKubernetesClient client() {
        return nodes.client().adapt(NamespacedKubernetesClient.class).inNamespace(name);
    }

    Kubectl kubectl() {
        return nodes.cluster().kubectl().inNamespace(name).withLimit(LIMIT);
    }

    /** Runs kubectl, which must succeed, and returns its stripped output. */
    String kubectl(String... arguments) throws IOException, InterruptedException {
        return kubectl().run(arguments).requireSuccess().out().strip();
    }

    /** Creates the objects of a YAML manifest. */
    void create(String manifest) {
        client().resourceList(manifest).create();
    }

    /** Creates the example application, and waits until all of its pods are ready. */
    void createExample() throws IOException, InterruptedException {
        Path example = TriremeScript.require().script().resolveSibling("deploy/examples/web.yaml");
        kubectl("apply", "-f", example.toString());
        kubectl("rollout", "status", "deployment/web");
        awaitReady("client");
    }

    Pod pod(String pod) {
        return client().pods().withName(pod).require();
    }

    /** Waits for a state of a pod. A failure shows the pod's status and Events. */
    Pod awaitPod(String pod, Predicate<Pod> wanted) {
        try {
            return await().until(
                            () -> client().pods().withName(pod).get(),
                            found -> found != null && wanted.test(found));
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    "pod " + pod + " is not as wanted; its Events: " + events(pod), e);
        }
    }

    Pod awaitReady(String pod) {
        return awaitPod(pod, Readiness::isPodReady);
    }

    /** The Events of an object so far, each as {@code Reason: message}. */
    List<String> events(String object) {
        return client()
                .v1()
                .events()
                .withField("involvedObject.name", object)
                .list()
                .getItems()
                .stream()
                .map(event -> event.getReason() + ": " + event.getMessage())
                .toList();
    }

    /** Runs a command in a pod; it must succeed. */
    String exec(String pod, String... command) throws IOException, InterruptedException {
        return kubectl(
                Stream.concat(Stream.of("exec", pod, "--"), Stream.of(command))
                        .toArray(String[]::new));
    }

    /**
     * Creates a pod that runs a shell script once on a node. Its label {@code app} is its name, and
     * what it writes below {@code /out} can be read with {@link #lines}.
     */
    void run(String pod, String node, String script) {
        Pod manifest =
                client().getKubernetesSerialization()
                        .unmarshal(
                                """
                                metadata: {name: %1$s, labels: {app: %1$s}}
                                spec:
                                  nodeName: %2$s
                                  restartPolicy: Never
                                  terminationGracePeriodSeconds: 1
                                  containers:
                                  - name: main
                                    image: localhost/trireme/busybox:1
                                    volumeMounts: [{name: out, mountPath: /out}]
                                  volumes:
                                  - {name: out, hostPath: {path: /tmp/%3$s, type: DirectoryOrCreate}}
                                """
                                        .formatted(pod, node, name),
                                Pod.class);
        manifest.getSpec().getContainers().getFirst().setCommand(List.of("sh", "-c", script));
        client().resource(manifest).create();
    }

    /** The complete lines of a file that pods of {@link #run} have written on a node. */
    List<String> lines(String node, String file) throws IOException {
        Path path = nodes.file(node, "/tmp/" + name + "/" + file);
        String text = Files.exists(path) ? Files.readString(path) : "";
        return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    }

    @Override
    public void close() {
        nodes.client().namespaces().withName(name).delete();
    }
}
