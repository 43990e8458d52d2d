package io.trireme.node.kubelet.image;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.trireme.api.pod.PodOrigin;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.events.EventRecorder;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.reference.ReferencedObjects;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** The node's pulls. Each blocks its caller. */
public final class ImagePuller {
    private static final int PARALLEL_PULLS_MAX = 5;

    /**
     * A registry that works rejects a pull of this digest at once. Unlike a request of the agent's
     * own, that pull goes through containerd's mirrors, proxies and CAs.
     */
    private static final String ABSENT_DIGEST = "@sha256:" + "0".repeat(64);

    private final ContainerRuntime runtime;
    private final ReferencedObjects references;
    private final NodeCredentials node;
    private final BuiltInImages builtIn;
    private final Optional<PeerFallback> fallback;
    private final Semaphore slots = new Semaphore(PARALLEL_PULLS_MAX, true);

    /** A puller that never asks other nodes. */
    public ImagePuller(
            ContainerRuntime runtime, ReferencedObjects references, NodeCredentials node) {
        this(runtime, references, node, Optional.empty());
    }

    public ImagePuller(
            ContainerRuntime runtime,
            ReferencedObjects references,
            NodeCredentials node,
            Optional<PeerImages> peers) {
        this.fallback = peers.map(found -> new PeerFallback(found, PeerFallback.Timing.DEFAULT));
        this.runtime = runtime;
        this.references = references;
        this.node = node;
        this.builtIn = new BuiltInImages(runtime);
    }

    public BuiltInImages builtIn() {
        return builtIn;
    }

    Optional<Cri.Image> findPresent(String image) throws InterruptedException {
        return runtime.findImage(image);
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
        List<Cri.AuthConfig> credentials = credentials(pod, image, events);
        // Always asks for the registry's present content, and for its check of the credentials.
        // The control plane cannot vouch for a static pod.
        if (fallback.isEmpty() || "Always".equals(wanted.pullPolicy()) || PodOrigin.isStatic(pod)) {
            return new PulledImage(pull(image, sandbox, credentials), Optional.empty());
        }
        String absent = ImageReference.parse(image).orElseThrow().name() + ABSENT_DIGEST;
        var probe = request(absent, sandbox);
        credentials.stream().findFirst().ifPresent(probe::setAuth);
        return fallback.get()
                .pull(
                        pod,
                        image,
                        () -> pull(image, sandbox, credentials),
                        () -> runtime.pullImage(probe.build()),
                        events);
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
            String image, Cri.PodSandboxConfig sandbox, List<Cri.AuthConfig> candidates)
            throws InterruptedException {
        var request = request(image, sandbox);
        Iterator<Cri.AuthConfig> credentials = candidates.iterator();
        slots.acquire();
        try {
            while (true) {
                if (credentials.hasNext()) {
                    request.setAuth(credentials.next());
                }
                try {
                    return runtime.findImage(runtime.pullImage(request.build()))
                            .orElseThrow(
                                    () ->
                                            new CriException(
                                                    CriException.Kind.NOT_FOUND,
                                                    "NotFound",
                                                    "the image was removed after its pull"));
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

    private List<Cri.AuthConfig> credentials(Pod pod, String image, EventRecorder events)
            throws InterruptedException {
        var reference = ImageReference.parse(image).orElseThrow();
        var credentials = new ArrayList<Cri.AuthConfig>();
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
                credentials.addAll(PullSecrets.credentials(secret, reference));
            } catch (IllegalArgumentException | ApiClientException | ApiUnreachableException e) {
                events.warning(
                        pod,
                        "FailedToRetrieveImagePullSecret",
                        "Unable to retrieve some image pull secrets (%s): %s; attempting to pull the image may not succeed."
                                .formatted(name.getName(), e.getMessage()));
            }
        }
        credentials.addAll(
                node.credentials(
                        reference,
                        failure ->
                                events.warning(
                                        pod,
                                        "FailedToRetrieveImagePullCredentials",
                                        "Unable to use " + failure)));
        return credentials;
    }
}
