package io.trireme.node.kubelet.image;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.trireme.api.pod.PodOrigin;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.events.EventRecorder;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.ContainerStatuses;
import io.trireme.node.kubelet.reference.ReferencedObjects;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** The node's pulls, and the check that a pod may use a present image. Each blocks its caller. */
public final class ImagePuller {
    private static final int PARALLEL_PULLS_MAX = 5;

    /**
     * A registry that works rejects a pull of this digest at once. Unlike a request of the agent's
     * own, that pull goes through containerd's mirrors, proxies and CAs.
     */
    private static final String ABSENT_DIGEST = "@sha256:" + "0".repeat(64);

    /**
     * @param secretUid empty for a credential of the node, or for none
     */
    private record Credential(Optional<Cri.AuthConfig> auth, Optional<String> secretUid) {
        static final Credential ANONYMOUS = new Credential(Optional.empty(), Optional.empty());

        /** As in Kubernetes, a Secret keeps its images when its password changes. */
        List<String> grants() {
            return secretUid
                    .map(uid ->
                            List.of(
                                    ImageGrants.ofSecret(uid),
                                    ImageGrants.ofCredential(auth.orElseThrow())))
                    .orElse(ImageGrants.ANYONE);
        }
    }

    private final ContainerRuntime runtime;
    private final ReferencedObjects references;
    private final NodeCredentials node;
    private final PullRecords records;
    private final BuiltInImages builtIn;
    private final Optional<PeerFallback> fallback;
    private final Semaphore slots = new Semaphore(PARALLEL_PULLS_MAX, true);

    /**
     * @param peers empty if other nodes are never asked
     */
    public ImagePuller(
            ContainerRuntime runtime,
            ReferencedObjects references,
            NodeCredentials node,
            PullRecords records,
            Optional<PeerImages> peers) {
        this.fallback =
                peers.map(found ->
                        new PeerFallback(
                                query -> transfer(found, query), PeerFallback.Timing.DEFAULT));
        this.runtime = runtime;
        this.references = references;
        this.node = node;
        this.records = records;
        this.builtIn = new BuiltInImages(runtime);
    }

    public BuiltInImages builtIn() {
        return builtIn;
    }

    public PullRecords records() {
        return records;
    }

    boolean isPresent(String image) throws InterruptedException {
        return runtime.findImage(image).isPresent();
    }

    /** The image, if the node has it and the pod may use it without asking the registry. */
    Optional<Cri.Image> findUsable(Pod pod, PodImages.Request wanted) throws InterruptedException {
        Optional<Cri.Image> present = runtime.findImage(wanted.image());
        if (present.isEmpty()
                || records.admits(present.get(), List.of(namespaceGrant(pod)))
                || hasUsed(pod, wanted, present.get())) {
            return present;
        }
        // The pull that follows reports an unusable Secret.
        for (Credential credential : secretCredentials(pod, wanted.reference(), _ -> {})) {
            if (records.admits(present.get(), credential.grants())) {
                // Only a registry can vouch for the Secret's present password.
                records.grant(
                        present.get(),
                        List.of(ImageGrants.ofSecret(credential.secretUid().orElseThrow())));
                return present;
            }
        }
        return Optional.empty();
    }

    /** A pod restarts without its pull Secrets, which the saved state never has. */
    private static boolean hasUsed(Pod pod, PodImages.Request wanted, Cri.Image image) {
        return pod.getStatus() != null
                && ContainerStatuses.all(pod.getStatus()).stream()
                        .filter(status -> !ContainerStatuses.runtimeId(status).isEmpty())
                        .anyMatch(status ->
                                ImageGrants.isNamed(image, status.getImageID())
                                        || ImageGrants.isNamed(image, status.getImage())
                                        || mounts(status, wanted));
    }

    private static boolean mounts(ContainerStatus status, PodImages.Request wanted) {
        return status.getVolumeMounts().stream()
                .anyMatch(
                        mount -> PodImages.volumePath(mount.getName()).equals(wanted.fieldPath()));
    }

    /**
     * @throws CriException the registry's failure
     */
    PulledImage pull(
            Pod pod, PodImages.Request wanted, Cri.PodSandboxConfig sandbox, EventRecorder events)
            throws InterruptedException {
        String image = wanted.image();
        if (BuiltInImages.NAMES.contains(image)) {
            return new PulledImage(builtIn.require(image), Optional.empty());
        }
        List<Credential> credentials = credentials(pod, wanted.reference(), events);
        // Always asks for the registry's present content, and for its check of the credentials.
        // The control plane cannot vouch for a static pod.
        if (fallback.isEmpty() || "Always".equals(wanted.pullPolicy()) || PodOrigin.isStatic(pod)) {
            return new PulledImage(pull(wanted, sandbox, credentials), Optional.empty());
        }
        var probe = request(wanted.reference().name() + ABSENT_DIGEST, sandbox);
        credentials.getFirst().auth().ifPresent(probe::setAuth);
        PulledImage pulled =
                fallback.get()
                        .pull(
                                pod,
                                image,
                                () -> pull(wanted, sandbox, credentials),
                                () -> runtime.pullImage(probe.build()),
                                events);
        if (pulled.peer().isPresent()) {
            // The control plane has checked the pod, but no registry has checked a password.
            List<String> secrets =
                    credentials.stream()
                            .flatMap(one -> one.secretUid().stream())
                            .map(ImageGrants::ofSecret)
                            .toList();
            records.grant(
                    pulled.image(), secrets.isEmpty() ? List.of(namespaceGrant(pod)) : secrets);
        }
        return pulled;
    }

    private static String namespaceGrant(Pod pod) {
        return ImageGrants.ofNamespace(pod.getMetadata().getNamespace());
    }

    private PulledImage transfer(PeerImages peers, ImageSources.Query query)
            throws IOException, InterruptedException {
        return records.restrict(
                ImageReference.parse(query.image()).orElseThrow(), () -> peers.fetch(query));
    }

    private static Cri.PullImageRequest.Builder request(
            String image, Cri.PodSandboxConfig sandbox) {
        return Cri.PullImageRequest.newBuilder()
                .setImage(Cri.ImageSpec.newBuilder().setImage(image).setUserSpecifiedImage(image))
                .setSandboxConfig(sandbox);
    }

    /**
     * Pulls with each credential until one works.
     *
     * @throws CriException the last attempt's failure
     */
    private Cri.Image pull(
            PodImages.Request wanted, Cri.PodSandboxConfig sandbox, List<Credential> candidates)
            throws InterruptedException {
        Iterator<Credential> credentials = candidates.iterator();
        slots.acquire();
        try {
            while (true) {
                Credential credential = credentials.next();
                var request = request(wanted.image(), sandbox);
                credential.auth().ifPresent(request::setAuth);
                try {
                    Cri.Image image =
                            credential.secretUid().isPresent()
                                    ? records.restrict(
                                            wanted.reference(), () -> pull(request.build()))
                                    : pull(request.build());
                    records.grant(image, credential.grants());
                    return image;
                } catch (CriException e) {
                    if (!credentials.hasNext()) {
                        throw e;
                    }
                }
            }
        } finally {
            slots.release();
        }
    }

    private Cri.Image pull(Cri.PullImageRequest request) throws InterruptedException {
        return runtime.findImage(runtime.pullImage(request))
                .orElseThrow(() ->
                        new CriException(
                                CriException.Kind.NOT_FOUND,
                                "NotFound",
                                "the image was removed after its pull"));
    }

    /** At least one, in the order in which they are tried. */
    private List<Credential> credentials(Pod pod, ImageReference image, EventRecorder events)
            throws InterruptedException {
        var credentials =
                new ArrayList<>(
                        secretCredentials(
                                pod,
                                image,
                                failure ->
                                        events.warning(
                                                pod, "FailedToRetrieveImagePullSecret", failure)));
        node.credentials(
                        image,
                        failure ->
                                events.warning(
                                        pod,
                                        "FailedToRetrieveImagePullCredentials",
                                        "Unable to use " + failure))
                .forEach(auth ->
                        credentials.add(new Credential(Optional.of(auth), Optional.empty())));
        return credentials.isEmpty() ? List.of(Credential.ANONYMOUS) : credentials;
    }

    private List<Credential> secretCredentials(
            Pod pod, ImageReference image, Consumer<String> failures) throws InterruptedException {
        var credentials = new ArrayList<Credential>();
        for (var name : pod.getSpec().getImagePullSecrets()) {
            if (name.getName() == null) {
                continue;
            }
            try {
                Secret secret =
                        references
                                .findSecret(pod.getMetadata().getNamespace(), name.getName())
                                .orElseThrow(
                                        () -> new IllegalArgumentException("it does not exist"));
                for (var auth : PullSecrets.credentials(secret, image)) {
                    credentials.add(
                            new Credential(
                                    Optional.of(auth), Optional.of(secret.getMetadata().getUid())));
                }
            } catch (IllegalArgumentException | ApiClientException | ApiUnreachableException e) {
                failures.accept(
                        "Unable to retrieve some image pull secrets (%s): %s; attempting to pull the image may not succeed."
                                .formatted(name.getName(), e.getMessage()));
            }
        }
        return credentials;
    }
}
