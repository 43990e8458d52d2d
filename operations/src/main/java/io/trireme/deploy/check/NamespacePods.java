package io.trireme.deploy.check;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.deploy.wait.Wait;

import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** An administrator's pods and Services, in a namespace that exists for one run. */
final class NamespacePods implements CheckPods {
    private final ApiClient api;
    private final PodExec exec;
    private final String namespace;
    private final Timeouts timeouts;

    NamespacePods(ApiClient api, PodExec exec, String namespace, Timeouts timeouts) {
        this.api = api;
        this.exec = exec;
        this.namespace = namespace;
        this.timeouts = timeouts;
    }

    /** Also deletes the namespaces of runs that were killed. */
    @Override
    public void prepare() throws InterruptedException {
        var namespaces = api.resource(Namespace.class);
        Namespace own =
                namespaces.create(
                        new NamespaceBuilder()
                                .withNewMetadata()
                                .withName(namespace)
                                .addToLabels(LABEL, namespace)
                                // ping needs NET_RAW, which the restricted level forbids.
                                .addToLabels("pod-security.kubernetes.io/enforce", "baseline")
                                .endMetadata()
                                .build());
        Instant expired = created(own).minus(ProbePod.LIFETIME);
        for (Namespace other : namespaces.list("", ListOptions.labels(LABEL)).items()) {
            if (isAbandoned(other, expired)) {
                boolean _ = namespaces.delete(other);
            }
        }
    }

    /** The label must hold the namespace's own name, so that a copied label deletes nothing. */
    static boolean isAbandoned(Namespace namespace, Instant expired) {
        var metadata = namespace.getMetadata();
        return metadata.getName().equals(metadata.getLabels().get(LABEL))
                && metadata.getDeletionTimestamp() == null
                && created(namespace).isBefore(expired);
    }

    private static Instant created(Namespace namespace) {
        return Instant.parse(namespace.getMetadata().getCreationTimestamp());
    }

    @Override
    public ObjectKey create(Pod pod) throws InterruptedException {
        pod.getMetadata().setNamespace(namespace);
        // Pods are forbidden until a controller has created the namespace's ServiceAccount.
        return Wait.upTo(timeouts.call())
                .every(Timeouts.POLL_PERIOD)
                .retry(
                        () -> ObjectKey.of(api.resource(Pod.class).create(pod)),
                        e -> e instanceof ApiClientException failed && failed.isForbidden());
    }

    @Override
    public Optional<Service> expose(ObjectKey pod) throws InterruptedException {
        Service service =
                new ServiceBuilder()
                        .withNewMetadata()
                        .withNamespace(namespace)
                        .withName(pod.name())
                        .endMetadata()
                        .withNewSpec()
                        .withType("NodePort")
                        .addToSelector(LABEL, pod.name())
                        .addNewPort()
                        .withPort(ProbePod.PORT)
                        .endPort()
                        .endSpec()
                        .build();
        return Optional.of(api.resource(Service.class).create(service));
    }

    @Override
    public Optional<String> findObstacle(ObjectKey pod) throws InterruptedException {
        var warnings = new ListOptions("", "type=Warning,involvedObject.name=" + pod.name(), 0, "");
        return findLastFailure(api.resource(Event.class).list(namespace, warnings).items());
    }

    static Optional<String> findLastFailure(List<Event> warnings) {
        return warnings.stream()
                .filter(
                        event ->
                                event.getMessage() != null
                                        && String.valueOf(event.getReason()).startsWith("Failed"))
                .max(
                        Comparator.comparing(
                                Event::getLastTimestamp,
                                Comparator.nullsFirst(Comparator.<String>naturalOrder())))
                .map(event -> "last warning: " + event.getMessage());
    }

    @Override
    public boolean usesKubeletPort() {
        return true;
    }

    @Override
    public String exec(Pod pod, List<String> command) throws IOException, InterruptedException {
        return exec.run(ObjectKey.of(pod), command, timeouts.call());
    }

    @Override
    public void close() throws IOException {
        try {
            api.resource(Namespace.class).delete("", namespace, DeleteOptions.DEFAULT);
        } catch (ApiClientException e) {
            if (!e.isNotFound()) {
                throw notDeleted(e);
            }
        } catch (ApiUnreachableException e) {
            throw notDeleted(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw notDeleted(e);
        }
    }

    private IOException notDeleted(Exception cause) {
        return new IOException(
                "cannot clean up; run `kubectl delete namespace %s`: %s"
                        .formatted(namespace, cause.getMessage()),
                cause);
    }
}
