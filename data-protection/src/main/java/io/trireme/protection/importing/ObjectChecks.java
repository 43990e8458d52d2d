package io.trireme.protection.importing;

import io.trireme.api.kinds.Fields;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The checks for objects that are imported, but will not work as before. */
final class ObjectChecks {
    private static final Set<String> UNSUPPORTED_VOLUMES =
            Set.of(
                    "awsElasticBlockStore",
                    "azureDisk",
                    "azureFile",
                    "cephfs",
                    "cinder",
                    "fc",
                    "flexVolume",
                    "flocker",
                    "gcePersistentDisk",
                    "gitRepo",
                    "glusterfs",
                    "iscsi",
                    "photonPersistentDisk",
                    "portworxVolume",
                    "quobyte",
                    "rbd",
                    "scaleIO",
                    "storageos",
                    "vsphereVolume");

    private ObjectChecks() {}

    static void check(ImportedObject object, String key, Findings findings) {
        checkStorage(object, key, findings.lost);
        if (object.type().matches("(deployments|daemonsets|statefulsets)\\.apps")) {
            Fields.objects(object.podSpec(), "containers")
                    .forEach(container ->
                            checkContainer(object.path(), container, findings.warnings));
        } else if (object.type().equals("pods")
                && !object.annotation("kubernetes.io/config.mirror").isEmpty()) {
            findings.warnings.add(
                    "the static pod %s ends with its kubelet; copy its manifest to the agent's --pod-manifest-path"
                            .formatted(object.path()));
        }
    }

    private static void checkStorage(ImportedObject object, String key, Omissions lost) {
        Stream<JsonNode> volumes =
                object.type().equals("persistentvolumes")
                        ? Stream.of(object.tree().path("spec"))
                        : object.podSpec().path("volumes").valueStream();
        volumes.flatMap(volume -> volume.propertyNames().stream())
                .filter(UNSUPPORTED_VOLUMES::contains)
                .distinct()
                .forEach(type ->
                        lost.add(
                                type
                                        + " volumes; these objects stay, but Trireme does not attach or mount their volumes",
                                key));
        String provisioner = Fields.text(object.tree(), "provisioner");
        if (object.type().equals("storageclasses.storage.k8s.io")
                && provisioner.matches("kubernetes\\.io/(?!no-provisioner).*")) {
            lost.add(
                    "the provisioner "
                            + provisioner
                            + "; these classes stay, but create no volumes",
                    key);
        }
    }

    private static void checkContainer(
            String workload, ObjectNode container, List<String> warnings) {
        if (Fields.text(container, "image").matches(".*metrics-server([:@].*)?")
                && ClusterFacts.words(container).stream()
                        .noneMatch(word -> word.matches("--kubelet-insecure-tls(=true)?"))) {
            warnings.add(
                    workload
                            + " cannot verify the agent on a server's machine; give it --kubelet-insecure-tls, or delete it with its APIService to use the built-in metrics server");
        }
        if (Fields.objects(container, "env").stream()
                .anyMatch(variable ->
                        Fields.text(variable, "name").equals("KUBERNETES_SERVICE_PORT")
                                && Fields.text(variable, "value").equals("6444"))) {
            warnings.add(
                    workload
                            + " calls the API on port 6444, where k3s has a proxy and Trireme has none; first point it at the servers' address");
        }
    }
}
