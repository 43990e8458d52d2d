package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentStatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.trireme.api.pod.VolumeProof;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A StorageClass with the namespace's name, its provisioner and attacher, and a {@link
 * PodCsiDriver} on each node. Every volume is the same directory of the host.
 */
final class SharedDirectoryStorage implements AutoCloseable {
    private static final String CLASS =
            """
            apiVersion: storage.k8s.io/v1
            kind: CSIDriver
            metadata: {name: %1$s}
            spec: {attachRequired: true}
            ---
            apiVersion: storage.k8s.io/v1
            kind: StorageClass
            metadata: {name: %1$s}
            provisioner: %1$s
            """;

    private final RealNodes nodes;
    private final TestNamespace namespace;
    private final Path directory;
    private final List<PodCsiDriver> drivers = new ArrayList<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final List<Path> damaged = new CopyOnWriteArrayList<>();

    SharedDirectoryStorage(RealNodes nodes, TestNamespace namespace) throws IOException {
        this.nodes = nodes;
        this.namespace = namespace;
        directory = Files.createDirectory(nodes.cluster().folder().resolve(name()));
        Files.setAttribute(directory, "unix:uid", 65534);
        namespace.create(CLASS.formatted(name()));
        for (String node : RealNodes.NAMES) {
            drivers.add(PodCsiDriver.ofSharedDirectory(nodes, namespace, node, directory));
        }
        var _ = thread.scheduleWithFixedDelay(this::reconcile, 0, 200, TimeUnit.MILLISECONDS);
    }

    String name() {
        return namespace.name();
    }

    Path directory() {
        return directory;
    }

    /**
     * The driver revokes nothing. The declaration is safe only because all nodes share one page
     * cache.
     */
    void declareThatDetachRevokes() throws Exception {
        namespace.kubectl("annotate", "csidriver", name(), VolumeProof.ANNOTATION + "=true");
    }

    void damageBeforeEachAttach(String file) {
        damaged.add(directory.resolve(file));
    }

    List<VolumeAttachment> attachments() {
        return nodes.client().storage().v1().volumeAttachments().list().getItems().stream()
                .filter(one -> one.getSpec().getAttacher().equals(name()))
                .toList();
    }

    /** A call that keeps failing shows in the timeout of the test that waits for its effect. */
    private void reconcile() {
        try {
            nodes.client()
                    .persistentVolumeClaims()
                    .inAnyNamespace()
                    .list()
                    .getItems()
                    .forEach(this::provision);
            for (VolumeAttachment attachment : attachments()) {
                attach(attachment);
            }
        } catch (IOException | KubernetesClientException e) {
            System.out.println("will retry: " + e);
        }
    }

    private void provision(PersistentVolumeClaim claim) {
        if (name().equals(claim.getSpec().getStorageClassName())
                && claim.getSpec().getVolumeName() == null) {
            var metadata = claim.getMetadata();
            String volume =
                    """
                    apiVersion: v1
                    kind: PersistentVolume
                    metadata: {name: 'pvc-%2$s', labels: {driver: %1$s}}
                    spec:
                      accessModes: [ReadWriteOnce]
                      capacity: {storage: 1Gi}
                      storageClassName: %1$s
                      claimRef: {uid: '%2$s', namespace: %3$s, name: %4$s}
                      csi: {driver: %1$s, volumeHandle: '%2$s'}
                    """
                            .formatted(
                                    name(),
                                    metadata.getUid(),
                                    metadata.getNamespace(),
                                    metadata.getName());
            nodes.client().resource(volume).serverSideApply();
        }
    }

    private void attach(VolumeAttachment attachment) throws IOException {
        if (attachment.getStatus() == null
                || !Boolean.TRUE.equals(attachment.getStatus().getAttached())) {
            for (Path file : damaged) {
                Files.writeString(file, "damaged");
            }
            attachment.setStatus(new VolumeAttachmentStatusBuilder().withAttached(true).build());
            nodes.client().resource(attachment).updateStatus();
        }
    }

    /** Waits until the volumes are unmounted, so their pods must have been deleted. */
    @Override
    public void close() throws IOException {
        thread.close();
        try {
            await().until(() -> attachments().isEmpty());
            for (String node : RealNodes.NAMES) {
                await().until(() ->
                        !nodes.on(node)
                                .output("sh", "-c", RealNodes.OWN_MOUNTS)
                                .contains("kubernetes.io~csi"));
            }
        } finally {
            for (PodCsiDriver driver : drivers) {
                driver.close();
            }
            nodes.client().persistentVolumes().withLabel("driver", name()).delete();
            nodes.client().resourceList(CLASS.formatted(name())).delete();
        }
    }
}
