package io.trireme.controllers.daemonset;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorBuilder;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.trireme.api.pod.NodeSelectors;
import io.trireme.api.pod.Tolerations;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.workload.NodeStates;
import io.trireme.controllers.workload.Owners;
import io.trireme.controllers.workload.PodTemplates;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The pods of a DaemonSet: what they tolerate, and which node each is for. */
final class DaemonPods {
    static final String KIND = "DaemonSet";

    static final String HASH = "controller-revision-hash";

    /** Counts the changes of a template; older than the hash, and still good for a match. */
    private static final String GENERATION = "pod-template-generation";

    private static final String SET_GENERATION = "deprecated.daemonset.template.generation";

    /** What a daemon has to live with, since it serves its node in trouble too. */
    private static final List<Toleration> ALWAYS =
            List.of(
                    toleration("not-ready", Tolerations.NO_EXECUTE),
                    toleration("unreachable", Tolerations.NO_EXECUTE),
                    toleration("disk-pressure", Tolerations.NO_SCHEDULE),
                    toleration("memory-pressure", Tolerations.NO_SCHEDULE),
                    toleration("pid-pressure", Tolerations.NO_SCHEDULE),
                    toleration("unschedulable", Tolerations.NO_SCHEDULE));

    /** A daemon on the host network may be the one that installs the missing CNI plugins. */
    private static final List<Toleration> HOST_NETWORK =
            List.of(
                    toleration("network-unavailable", Tolerations.NO_SCHEDULE),
                    tolerationOfKey(NodeStates.SANDBOX_UNAVAILABLE, Tolerations.NO_SCHEDULE));

    private DaemonPods() {}

    /**
     * Whether a set's pod belongs on a node.
     *
     * @param start whether one is to be made there
     * @param stay whether one that is there may go on
     */
    record Place(boolean start, boolean stay) {}

    static OwnerReference reference(DaemonSet set) {
        return Owners.controllerReference(set, "apps/v1", KIND);
    }

    /** The set's pod for any node, by which nodes are judged. */
    static Pod anywhere(DaemonSet set) {
        Pod pod = PodTemplates.newPod(set, reference(set), set.getSpec().getTemplate());
        return new PodBuilder(pod).editSpec().withTolerations(tolerations(pod)).endSpec().build();
    }

    /** One of the template's that says the same for a limited time gives way. */
    private static List<Toleration> tolerations(Pod pod) {
        List<Toleration> added = new ArrayList<>(ALWAYS);
        if (Boolean.TRUE.equals(pod.getSpec().getHostNetwork())) {
            added.addAll(HOST_NETWORK);
        }
        List<Toleration> tolerations = new ArrayList<>();
        for (Toleration own : Tolerations.of(pod)) {
            Toleration endless = new TolerationBuilder(own).withTolerationSeconds(null).build();
            tolerations.add(added.remove(endless) ? endless : own);
        }
        tolerations.addAll(added);
        return tolerations;
    }

    /**
     * Judges a node by the scheduler's own predicates. Resources don't count: a daemon waits for
     * them on its node.
     *
     * @param anywhere the set's pod for any node
     */
    static Place place(Pod anywhere, Node node) {
        String fixed = anywhere.getSpec().getNodeName();
        boolean elsewhere =
                fixed != null && !fixed.isEmpty() && !fixed.equals(node.getMetadata().getName());
        if (elsewhere || !NodeSelectors.matches(anywhere.getSpec(), node)) {
            return new Place(false, false);
        }
        boolean stay = Tolerations.tolerateAll(anywhere, node, Tolerations.NO_EXECUTE);
        return new Place(
                stay && Tolerations.tolerateAll(anywhere, node, Tolerations.NO_SCHEDULE), stay);
    }

    /**
     * The set's pod for one node.
     *
     * @param hash of the template
     */
    static Pod forNode(DaemonSet set, Pod anywhere, String hash, String node) {
        return new PodBuilder(anywhere)
                .editMetadata()
                .addToLabels(HASH, hash)
                .addToLabels(generation(set).map(value -> Map.of(GENERATION, value)).orElse(null))
                .endMetadata()
                .editSpec()
                .editOrNewAffinity()
                .editOrNewNodeAffinity()
                .withRequiredDuringSchedulingIgnoredDuringExecution(only(node))
                .endNodeAffinity()
                .endAffinity()
                .endSpec()
                .build();
    }

    /** Takes the place of the template's own terms, which the node was judged by already. */
    private static NodeSelector only(String node) {
        return new NodeSelectorBuilder()
                .addNewNodeSelectorTerm()
                .addToMatchFields(
                        new NodeSelectorRequirement(NodeSelectors.NAME_FIELD, "In", List.of(node)))
                .endNodeSelectorTerm()
                .build();
    }

    /** The node a pod is bound to or asks for. */
    static Optional<String> node(Pod pod) {
        PodSpec spec = pod.getSpec();
        if (spec.getNodeName() != null && !spec.getNodeName().isEmpty()) {
            return Optional.of(spec.getNodeName());
        }
        return Optional.ofNullable(spec.getAffinity())
                .map(Affinity::getNodeAffinity)
                .map(one -> one.getRequiredDuringSchedulingIgnoredDuringExecution())
                .flatMap(required ->
                        required.getNodeSelectorTerms().stream()
                                .map(NodeSelectorTerm::getMatchFields)
                                .flatMap(List::stream)
                                .filter(one -> NodeSelectors.NAME_FIELD.equals(one.getKey()))
                                .map(NodeSelectorRequirement::getValues)
                                .filter(values -> values.size() == 1)
                                .map(List::getFirst)
                                .findFirst());
    }

    /** The set that controls a pod. */
    static Optional<ObjectKey> owner(Pod pod) {
        return Owners.controllerOf(pod)
                .filter(reference -> reference.getKind().equals(KIND))
                .map(set -> new ObjectKey(pod.getMetadata().getNamespace(), set.getName()));
    }

    /** The hash of a pod's template, empty if it doesn't say. */
    static String hash(Pod pod) {
        return label(pod, HASH);
    }

    /** Whether a pod has the set's present template. */
    static boolean upToDate(DaemonSet set, String hash, Pod pod) {
        return hash(pod).equals(hash)
                || generation(set).filter(label(pod, GENERATION)::equals).isPresent();
    }

    private static String label(Pod pod, String name) {
        Map<String, String> labels = pod.getMetadata().getLabels();
        return labels == null ? "" : labels.getOrDefault(name, "");
    }

    private static Optional<String> generation(DaemonSet set) {
        return Optional.ofNullable(set.getMetadata().getAnnotations())
                .map(annotations -> annotations.get(SET_GENERATION));
    }

    private static Toleration toleration(String condition, String effect) {
        return tolerationOfKey("node.kubernetes.io/" + condition, effect);
    }

    private static Toleration tolerationOfKey(String key, String effect) {
        return new TolerationBuilder()
                .withKey(key)
                .withOperator("Exists")
                .withEffect(effect)
                .build();
    }
}
