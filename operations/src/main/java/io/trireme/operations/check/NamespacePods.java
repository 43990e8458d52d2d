package io.trireme.operations.check;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.config.wait.Wait;

import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** An administrator's pods and Services, in a namespace that exists for one run. */
final class NamespacePods implements CheckPods {
    /** The namespace's Pod Security level. The restricted one forbids NET_RAW, which ping needs. */
    enum Level {
        baseline,
        privileged
    }

    private final Level level;
    private final ApiClient api;
    private final PodExec exec;
    private final String namespace;
    private final Timeouts timeouts;

    NamespacePods(ApiClient api, PodExec exec, String namespace, Timeouts timeouts, Level level) {
        this.level = level;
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
                                .addToLabels("pod-security.kubernetes.io/enforce", level.name())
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

    String namespace() {
        return namespace;
    }

    /** Waits through failures, because a driver's first attempts to attach and mount often fail. */
    Pod awaitReady(ObjectKey key) throws IOException, InterruptedException {
        Pod pod =
                poll(
                        () -> api.resource(Pod.class).require(key),
                        one -> PodStates.ready(one) || PodStates.finished(one));
        if (!PodStates.ready(pod)) {
            Optional<String> failure = ProbePod.findFailure(pod);
            throw failure.isPresent() ? new IOException(failure.get()) : timedOut(key, "start");
        }
        return pod;
    }

    /** Waits until the pod is gone, and so its volumes are unmounted. */
    void delete(Pod pod) throws IOException, InterruptedException {
        var key = ObjectKey.of(pod);
        boolean _ = api.resource(Pod.class).delete(pod);
        if (poll(() -> api.resource(Pod.class).find(key), Optional::isEmpty).isPresent()) {
            throw timedOut(key, "terminate");
        }
    }

    /** A wait may last minutes, and an election during it says nothing about the node. */
    private <T> T poll(Wait.Attempt<T, RuntimeException> read, Predicate<T> done)
            throws InterruptedException {
        Wait wait = Wait.upTo(timeouts.start()).every(Timeouts.POLL_PERIOD);
        return wait.poll(
                () ->
                        wait.retry(
                                read,
                                e ->
                                        e instanceof ApiUnreachableException
                                                || (e instanceof ApiClientException failed
                                                        && failed.code() >= 500)),
                done);
    }

    private IOException timedOut(ObjectKey pod, String verb) throws InterruptedException {
        return new IOException(
                "the pod did not %s within %d s%s"
                        .formatted(
                                verb,
                                timeouts.start().toSeconds(),
                                findObstacle(pod).map(obstacle -> "; " + obstacle).orElse("")));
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
        return findLastFailure(warnings(pod));
    }

    Optional<String> findWarning(ObjectKey pod, String reason) throws InterruptedException {
        return warnings(pod).stream()
                .filter(event -> reason.equals(event.getReason()))
                .findAny()
                .map(Event::getMessage);
    }

    private List<Event> warnings(ObjectKey object) throws InterruptedException {
        var selector =
                new ListOptions("", "type=Warning,involvedObject.name=" + object.name(), 0, "");
        return api.resource(Event.class).list(namespace, selector).items();
    }

    static Optional<String> findLastFailure(List<Event> warnings) {
        return warnings.stream()
                .filter(event ->
                        event.getMessage() != null
                                && String.valueOf(event.getReason())
                                        .matches("Failed.*|ProvisioningFailed|Fenced"))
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
