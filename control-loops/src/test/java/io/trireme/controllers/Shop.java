package io.trireme.controllers;

import static io.trireme.controllers.TestObjects.configMap;
import static io.trireme.controllers.TestObjects.owned;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.DeploymentCondition;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceType;

import org.awaitility.core.ThrowingRunnable;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What tests ask of the namespace {@code shop} of a cluster, and do to it. */
record Shop(FakeCluster cluster) {
    static final ResourceType<GenericKubernetesResource> WIDGETS =
            new ResourceType<>(
                    GenericKubernetesResource.class, "example.com", "v1", "widgets", true);

    static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptions()
                .untilAsserted(assertion);
    }

    void assertComplete(String name, int replicas) {
        Deployment deployment = cluster.find(Deployment.class, name).orElseThrow();
        var status = deployment.getStatus();
        assertEquals(replicas, status.getReplicas());
        assertEquals(replicas, status.getUpdatedReplicas());
        assertEquals(replicas, status.getAvailableReplicas());
        assertEquals(deployment.getMetadata().getGeneration(), status.getObservedGeneration());
        String progress =
                status.getConditions().stream()
                        .filter(one -> one.getType().equals("Progressing"))
                        .map(DeploymentCondition::getReason)
                        .findFirst()
                        .orElse("");
        assertEquals("NewReplicaSetAvailable", progress);
    }

    ReplicaSet onlyActiveSet() {
        var active =
                cluster.server.stored(ReplicaSet.class).stream()
                        .filter(set -> set.getSpec().getReplicas() > 0)
                        .toList();
        assertEquals(1, active.size());
        return active.getFirst();
    }

    String revision(String name) {
        return cluster.find(Deployment.class, name)
                .orElseThrow()
                .getMetadata()
                .getAnnotations()
                .get("deployment.kubernetes.io/revision");
    }

    long generation(String name) {
        return cluster.find(Deployment.class, name).orElseThrow().getMetadata().getGeneration();
    }

    List<Pod> pods() {
        return cluster.server.stored(Pod.class);
    }

    List<String> messages(String reason) {
        return cluster.server.stored(Event.class).stream()
                .filter(event -> reason.equals(event.getReason()))
                .map(Event::getMessage)
                .toList();
    }

    long created(String path) {
        return calls("POST", path);
    }

    long calls(String method, String path) {
        return cluster.server.calls().stream()
                .filter(call -> call.method().equals(method) && call.pathAndQuery().equals(path))
                .count();
    }

    String namespaceCondition(String type) {
        return cluster
                .find(Namespace.class, "shop")
                .orElseThrow()
                .getStatus()
                .getConditions()
                .stream()
                .filter(one -> one.getType().equals(type) && one.getStatus().equals("True"))
                .findFirst()
                .orElseThrow()
                .getMessage();
    }

    /** Merges JSON into an object. */
    <T extends HasMetadata> void patch(Class<T> type, String name, String json)
            throws InterruptedException {
        T _ =
                cluster.client
                        .resource(type)
                        .patch(
                                new ObjectKey("shop", name),
                                PatchType.MERGE,
                                json.getBytes(StandardCharsets.UTF_8));
    }

    void setImage(String name, String image) throws InterruptedException {
        var deployments = cluster.client.resource(Deployment.class);
        var changed =
                new DeploymentBuilder(deployments.require("shop", name))
                        .editMetadata()
                        .withResourceVersion(null)
                        .endMetadata()
                        .editSpec()
                        .editTemplate()
                        .editSpec()
                        .editFirstContainer()
                        .withImage(image)
                        .endContainer()
                        .endSpec()
                        .endTemplate()
                        .endSpec()
                        .build();
        Deployment _ = deployments.update(changed);
    }

    /** Adds an object of a custom resource. */
    void addWidget(String name, ConfigMap owner, boolean blocks) {
        var widget = new GenericKubernetesResource();
        widget.setApiVersion("example.com/v1");
        widget.setKind("Widget");
        widget.setMetadata(owned(configMap(name, List.of()), owner, blocks).getMetadata());
        GenericKubernetesResource _ = cluster.server.add(WIDGETS, widget);
    }

    void setWidgetOwners(String name, ConfigMap... owners) throws InterruptedException {
        List<OwnerReference> references =
                Arrays.stream(owners)
                        .map(owner -> owned(configMap(name, List.of()), owner, false))
                        .map(owned -> owned.getMetadata().getOwnerReferences().getFirst())
                        .toList();
        GenericKubernetesResource _ =
                cluster.client
                        .resource(WIDGETS)
                        .patch(
                                new ObjectKey("shop", name),
                                PatchType.MERGE,
                                Map.of("metadata", Map.of("ownerReferences", references)));
    }

    List<OwnerReference> widgetOwners(String name) throws InterruptedException {
        return cluster.client
                .resource(WIDGETS)
                .require(new ObjectKey("shop", name))
                .getMetadata()
                .getOwnerReferences();
    }

    /** What a real server does for a deletion with this propagation. */
    void finalizeAndDelete(String name, String finalizer) throws InterruptedException {
        patch(
                ConfigMap.class,
                name,
                "{\"metadata\":{\"finalizers\":[\"%s\"]}}".formatted(finalizer));
        cluster.client.resource(ConfigMap.class).delete("shop", name, DeleteOptions.DEFAULT);
    }

    /** Takes all finalizers of a ConfigMap away. */
    void release(String name) throws InterruptedException {
        patch(ConfigMap.class, name, "{\"metadata\":{\"finalizers\":null}}");
    }

    /**
     * A real server marks a namespace for deletion because of its spec's finalizer, and lets nobody
     * make anything in it from then on.
     */
    void deleteNamespace(String name) throws InterruptedException {
        var namespaces = cluster.client.resource(Namespace.class);
        Namespace _ =
                namespaces.patch(
                        ObjectKey.clusterScoped(name),
                        PatchType.MERGE,
                        "{\"metadata\":{\"finalizers\":[\"test/spec\"]}}"
                                .getBytes(StandardCharsets.UTF_8));
        cluster.server.intercept(call -> {
            if (call.method().equals("POST")
                    && call.pathAndQuery().contains("/namespaces/" + name + "/")) {
                throw terminating(name);
            }
        });
        namespaces.delete("", name, DeleteOptions.DEFAULT);
        cluster.server.intercept(call -> {
            // With the spec's finalizer gone a real server lets the namespace go.
            if (call.pathAndQuery().endsWith("/namespaces/" + name)
                    && call.method().equals("DELETE")) {
                try {
                    Namespace _ =
                            namespaces.patch(
                                    ObjectKey.clusterScoped(name),
                                    PatchType.MERGE,
                                    "{\"metadata\":{\"finalizers\":null}}"
                                            .getBytes(StandardCharsets.UTF_8));
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            }
        });
    }

    /** Has the server forbid such calls, saying "not today", until its interceptors are cleared. */
    void refuse(String method, String pathPart) {
        cluster.server.intercept(call -> {
            if (call.method().equals(method) && call.pathAndQuery().contains(pathPart)) {
                throw new ApiClientException(
                        new ApiStatus(403, "Forbidden", "not today", Optional.empty()));
            }
        });
    }

    /** Waits for Events of this reason, which must all be warnings that say this of that object. */
    void awaitWarning(String reason, String object, String message) {
        eventually(() ->
                assertEquals(
                        List.of("Warning " + object + ": " + message),
                        cluster.server.stored(Event.class).stream()
                                .filter(event -> reason.equals(event.getReason()))
                                .map(event ->
                                        "%s %s/%s: %s"
                                                .formatted(
                                                        event.getType(),
                                                        event.getInvolvedObject().getKind(),
                                                        event.getInvolvedObject().getName(),
                                                        event.getMessage()))
                                .distinct()
                                .toList()));
    }

    private static ApiClientException terminating(String name) {
        var cause = new ApiStatus.Cause("NamespaceTerminating", name + " is going", "");
        var details = new ApiStatus.Details("", "", "", "", List.of(cause), 0);
        return new ApiClientException(
                new ApiStatus(403, "Forbidden", "no new content", Optional.of(details)));
    }

    /** Posts Ready as a kubelet does, so a node recovers if a busy machine delayed the call. */
    void beat(String node) throws InterruptedException {
        var nodes = cluster.client.resource(Node.class);
        Node now = nodes.require("", node);
        now.setStatus(TestObjects.node(node).getStatus());
        Node _ = nodes.updateStatus(now);
    }
}
