package io.trireme.operations.check;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.VolumeProof;
import io.trireme.client.ApiClient;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.wait.Wait;
import io.trireme.operations.check.StorageReport.Finding;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The check of a StorageClass: a pod writes to a new volume, and its successors read that on other
 * nodes. The pods are fenced, so each node's Lease shows what the node would promise for a real
 * one.
 */
final class StorageClassCheck {
    private static final String CLAIM = "data";
    private static final String READ = "sha256sum </data/check";
    private static final String WRITE =
            "dd if=/dev/urandom of=/data/check bs=1M count=4 conv=fsync status=none && " + READ;

    /**
     * A node promises a reset only once its watchdog runs, a few renewals after the pod has
     * started.
     */
    private static final Duration DECLARATION_TIME = Duration.ofSeconds(10);

    private final ApiClient api;
    private final NamespacePods pods;
    private final String storageClass;
    private final Consumer<String> progress;
    private final List<Finding> findings = new ArrayList<>();
    private final List<String> visited = new ArrayList<>();
    private String digest = "";

    StorageClassCheck(
            ApiClient api, NamespacePods pods, String storageClass, Consumer<String> progress) {
        this.api = api;
        this.pods = pods;
        this.storageClass = storageClass;
        this.progress = progress;
    }

    /**
     * @throws RejectedException unless a claim of the class would get a new volume
     */
    void requireClass() throws InterruptedException {
        List<String> classes =
                api.resource(StorageClass.class).list("", ListOptions.ALL).items().stream()
                        .map(one -> one.getMetadata().getName())
                        .toList();
        if (!classes.contains(storageClass)) {
            throw new RejectedException(
                    "the cluster has no StorageClass \"%s\"; it has %s"
                            .formatted(
                                    storageClass,
                                    classes.isEmpty() ? "none" : String.join(", ", classes)));
        }
        List<String> unclaimed =
                api.resource(PersistentVolume.class)
                        .extract(
                                "",
                                ListOptions.ALL,
                                volume ->
                                        Optional.of(volume.getMetadata().getName())
                                                .filter(_ ->
                                                        storageClass.equals(
                                                                        volume.getSpec()
                                                                                .getStorageClassName())
                                                                && volume.getSpec().getClaimRef()
                                                                        == null));
        if (!unclaimed.isEmpty()) {
            throw new RejectedException(
                    "the check could take and then release the unclaimed volume %s; reserve it with a claimRef first"
                            .formatted(unclaimed.getFirst()));
        }
    }

    /**
     * @param nodes to visit in this order; the scheduler adds others until there are two
     */
    StorageReport run(List<String> nodes) throws InterruptedException {
        PersistentVolumeClaim claim = api.resource(PersistentVolumeClaim.class).create(claim());
        for (int i = 0; i < Math.max(2, nodes.size()); i++) {
            if (!visit(pod(claim, nodes.stream().skip(i).findFirst()))) {
                break;
            }
        }
        nameRetainedVolume();
        StorageReport report = StorageReport.of("none", findings);
        return report.passed()
                ? StorageReport.of(
                        proof().name().toLowerCase(Locale.ROOT).replace('_', '-'), findings)
                : report;
    }

    /**
     * The policy must stay. A class may give all its volumes one directory, as the NFS driver does
     * with a fixed {@code subDir}, and the driver would delete that directory with this volume.
     */
    void nameRetainedVolume() throws InterruptedException {
        findVolume()
                .filter(one -> !"Delete".equals(one.getSpec().getPersistentVolumeReclaimPolicy()))
                .map(one -> one.getMetadata().getName())
                .map("The class retains its volumes, so delete %s yourself."::formatted)
                .ifPresent(progress);
    }

    /** Returns whether the volume can go on to another node. */
    private boolean visit(Pod wanted) throws InterruptedException {
        ObjectKey key = pods.create(wanted);
        String check = visited.isEmpty() ? "mount" : "move";
        try {
            progress.accept(
                    visited.isEmpty()
                            ? "Waiting for a volume of the class " + storageClass + "."
                            : "Moving the volume away from " + visited.getLast() + ".");
            Pod pod = pods.awaitReady(key);
            String node = PodStates.node(pod);
            findings.add(Finding.passed(node, check, ""));
            check = visited.isEmpty() ? "write" : "read";
            findings.add(Finding.passed(node, check, visited.isEmpty() ? write(pod) : read(pod)));
            visited.add(node);
            findings.add(failover(pod));
            check = "unmount";
            pods.delete(pod);
            findings.add(Finding.passed(node, check, ""));
            return findVolume().filter(volume -> volume.getSpec().getLocal() == null).isPresent();
        } catch (IOException e) {
            String node = api.resource(Pod.class).find(key).map(PodStates::node).orElse("");
            findings.add(diagnose(node, check, e.getMessage()));
            return false;
        }
    }

    private String write(Pod pod) throws IOException, InterruptedException {
        digest = hash(pod, WRITE);
        return "4 MiB, synced";
    }

    private String read(Pod pod) throws IOException, InterruptedException {
        if (!hash(pod, READ).equals(digest)) {
            throw new IOException("the file differs from what " + visited.getFirst() + " wrote");
        }
        return "the data that " + visited.getFirst() + " wrote";
    }

    private String hash(Pod pod, String script) throws IOException, InterruptedException {
        // Only a command that succeeds returns its output, which has the reason for a failure.
        String output = pods.exec(pod, List.of("sh", "-c", "(" + script + ") 2>&1 || :")).strip();
        if (!output.matches("\\p{XDigit}{64} +-")) {
            throw new IOException(output);
        }
        return output;
    }

    private Finding failover(Pod pod) throws InterruptedException {
        String node = PodStates.node(pod);
        Optional<String> obstacle =
                Wait.upTo(DECLARATION_TIME)
                        .every(Duration.ofSeconds(1))
                        .poll(() -> new FailoverCheck(api).findObstacle(pod), Optional::isEmpty);
        if (obstacle.isPresent()) {
            String cause =
                    pods.findWarning(ObjectKey.of(pod), "FenceUnguarded")
                            .map(message -> ". The node reports: " + message)
                            .orElse("");
            return Finding.failed(
                    node,
                    "failover",
                    "a fenced pod cannot move if this node is lost: " + obstacle.get() + cause,
                    "");
        }
        return switch (proof()) {
            case DETACH ->
                    Finding.passed(
                            node, "failover", "the driver's detach revokes the node's access");
            case UNSTAGE_OR_RESET ->
                    Finding.passed(
                            node,
                            "failover",
                            "the node unstages the volume, or its watchdog resets it");
            case NOT_NEEDED ->
                    Finding.failed(
                            node,
                            "failover",
                            "the volume is a path of the host, which the fence does not cover",
                            "use a class of a CSI driver");
        };
    }

    private VolumeProof proof() throws InterruptedException {
        return new FailoverCheck(api).proofOf(findVolume().orElseThrow());
    }

    private Finding diagnose(String node, String check, String observed)
            throws InterruptedException {
        if (findVolume().isEmpty()) {
            String reason =
                    pods.findObstacle(new ObjectKey(pods.namespace(), CLAIM)).orElse(observed);
            return Finding.failed(
                    node,
                    check,
                    "the claim got no volume: " + reason,
                    "see that the class's provisioner runs, and read its log");
        }
        return Finding.failed(
                node,
                check,
                observed,
                switch (check) {
                    case "read" -> "use a class whose volumes have the same content on every node";
                    case "write" ->
                            "see that the storage is healthy, has free space and lets root write";
                    default ->
                            node.isEmpty()
                                    ? "the volume must be reachable from two schedulable nodes"
                                    : "read the driver's log on that node; for Rook or Longhorn, run `trireme check --storage-engine ENGINE`";
                });
    }

    private Optional<PersistentVolume> findVolume() throws InterruptedException {
        String name =
                api.resource(PersistentVolumeClaim.class)
                        .require(pods.namespace(), CLAIM)
                        .getSpec()
                        .getVolumeName();
        return name == null
                ? Optional.empty()
                : api.resource(PersistentVolume.class).find("", name);
    }

    private PersistentVolumeClaim claim() {
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withNamespace(pods.namespace())
                .withName(CLAIM)
                .endMetadata()
                .withNewSpec()
                .withStorageClassName(storageClass)
                .withAccessModes("ReadWriteOnce")
                .withNewResources()
                .addToRequests("storage", new Quantity("1Gi"))
                .endResources()
                .endSpec()
                .build();
    }

    /**
     * The claim stands in for a controller: a real one would keep a fenced pod running after a
     * killed check.
     */
    private Pod pod(PersistentVolumeClaim claim, Optional<String> node) {
        Pod pod =
                ProbePod.of("storage-" + visited.size(), "")
                        .edit()
                        .editMetadata()
                        .addToAnnotations(FencedPods.ANNOTATION, FencedPods.FENCED)
                        .addNewOwnerReference()
                        .withApiVersion("v1")
                        .withKind("PersistentVolumeClaim")
                        .withName(CLAIM)
                        .withUid(claim.getMetadata().getUid())
                        .withController(true)
                        .endOwnerReference()
                        .endMetadata()
                        .editSpec()
                        .withAffinity(affinity(node))
                        .addNewVolume()
                        .withName(CLAIM)
                        .withNewPersistentVolumeClaim(CLAIM, false)
                        .endVolume()
                        .editFirstContainer()
                        .addNewVolumeMount()
                        .withName(CLAIM)
                        .withMountPath("/data")
                        .endVolumeMount()
                        .endContainer()
                        .endSpec()
                        .build();
        if (node.isEmpty()) {
            pod.getSpec().setTolerations(List.of());
        }
        return pod;
    }

    /** Even a named node goes through the scheduler, for which many provisioners wait. */
    private Affinity affinity(Optional<String> node) {
        List<NodeSelectorRequirement> names =
                node.isPresent()
                        ? List.of(nodeName("In", node.get()))
                        : visited.stream().map(name -> nodeName("NotIn", name)).toList();
        var real = new NodeSelectorRequirement("trireme.io/hollow", "DoesNotExist", List.of());
        var selector = new NodeSelector(List.of(new NodeSelectorTerm(List.of(real), names)));
        return new Affinity(new NodeAffinity(List.of(), selector), null, null);
    }

    private static NodeSelectorRequirement nodeName(String operator, String name) {
        return new NodeSelectorRequirement("metadata.name", operator, List.of(name));
    }
}
