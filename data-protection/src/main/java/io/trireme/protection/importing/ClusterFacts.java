package io.trireme.protection.importing;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.codec.protobuf.Envelope;
import io.trireme.api.codec.protobuf.ObjectMessage;
import io.trireme.api.codec.protobuf.ProtobufFormatException;
import io.trireme.api.kinds.Fields;
import io.trireme.api.names.IpAddress;
import io.trireme.api.names.IpRange;
import io.trireme.api.status.ApiStatusException;
import io.trireme.config.ConfigException;
import io.trireme.store.Bytes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * The traces of the old cluster's configuration in its objects. {@link SettingsPlan} reads them.
 */
final class ClusterFacts {
    final OldFlags flags = new OldFlags();

    /** The allocators' ranges by the last part of their keys, such as {@code serviceips}. */
    final Map<String, String> ranges = new TreeMap<>();

    final Set<String> podRanges = new TreeSet<>();
    final Map<String, String> nodesByAddress = new TreeMap<>();
    final Set<IpAddress> nodeIps = new TreeSet<>(Comparator.comparing(IpAddress::canonical));
    final Map<String, String> podCapacities = new TreeMap<>();

    /** One pod's address for each /24 or /64, so that memory does not grow with the pods. */
    final Map<IpRange, IpAddress> podIpsBySubnet = new LinkedHashMap<>();

    /** The hosts at which kubelets and kube-proxy call the API. */
    final Set<String> endpoints = new TreeSet<>();

    /** The Services that k3s' ServiceLB serves. */
    final Set<String> balancedServices = new TreeSet<>();

    /** The objects whose settings cannot be parsed. */
    final Set<String> unreadable = new TreeSet<>();

    String kubeadmPodRange = "";
    List<String> serviceRanges = List.of();
    String apiServiceIp = "";
    String dnsServiceIp = "";
    String rootCa = "";
    boolean hasKubeProxy;
    boolean hasNetworkPlugin;
    boolean hasNetworkPolicies;
    boolean hasKubeadmConfig;
    boolean hasCilium;

    /** Reads a key of kube-apiserver's allocators, which hold the ranges before Kubernetes 1.33. */
    void observeInternal(String key, Bytes value) {
        String prefix = "/registry/ranges/";
        if (!key.startsWith(prefix)) {
            return;
        }
        try {
            ObjectNode allocation =
                    ObjectMessage.require("io.k8s.api.core.v1.RangeAllocation")
                            .read(Envelope.open(value.array()).content());
            if (!Fields.text(allocation, "range").isEmpty()) {
                ranges.put(key.substring(prefix.length()), Fields.text(allocation, "range"));
            }
        } catch (ProtobufFormatException _) {
            // This is one hint of several. Without any, the operator is asked for the range.
        }
    }

    void observe(ImportedObject object) {
        try {
            observeByName(object);
            switch (object.type()) {
                case "nodes" -> observeNode(object);
                case "pods" -> observePod(object);
                case "daemonsets.apps" -> observeDaemonSet(object);
                case "networkpolicies.networking.k8s.io" -> hasNetworkPolicies = true;
                default -> {}
            }
        } catch (ApiStatusException _) {
            unreadable.add(object.type() + " " + object.path());
        }
    }

    private void observeByName(ImportedObject object) {
        ObjectNode tree = object.tree();
        switch (object.type() + " " + object.path()) {
            case "servicecidrs.networking.k8s.io kubernetes" ->
                    serviceRanges = Fields.strings(tree, "spec", "cidrs");
            case "services default/kubernetes" ->
                    apiServiceIp = Fields.text(tree, "spec", "clusterIP");
            case "services kube-system/kube-dns" ->
                    dnsServiceIp = Fields.text(tree, "spec", "clusterIP");
            case "configmaps kube-system/kube-root-ca.crt" ->
                    rootCa = Fields.text(tree, "data", "ca.crt");
            case "daemonsets.apps kube-system/kube-proxy" -> hasKubeProxy = true;

            case "configmaps kube-public/cluster-info" -> observeEndpoint(data(tree, "kubeconfig"));
            case "configmaps kube-system/kube-proxy" ->
                    observeEndpoint(data(tree, "kubeconfig.conf"));
            case "configmaps kube-system/kubelet-config" ->
                    KubeletSettings.flatten(data(tree, "kubelet"))
                            .forEach((name, value) ->
                                    flags.add(OldFlags.KUBELET, "kubelet-config", name, value));
            case "configmaps kube-system/kubeadm-config" -> {
                hasKubeadmConfig = true;
                kubeadmPodRange =
                        Fields.text(data(tree, "ClusterConfiguration"), "networking", "podSubnet");
            }
            default -> {}
        }
    }

    private void observeEndpoint(JsonNode kubeconfig) {
        for (ObjectNode cluster : Fields.objects(kubeconfig, "clusters")) {
            String host =
                    ApiNames.canonical(
                            Fields.text(cluster, "cluster", "server")
                                    .replaceFirst("^https?://", "")
                                    .replaceFirst("(:\\d+)?(/.*)?$", "")
                                    .replaceAll("[\\[\\]]", ""));
            if (!ApiNames.isBuiltIn(host)) {
                endpoints.add(host);
            }
        }
    }

    private void observeDaemonSet(ImportedObject daemonSet) {
        hasNetworkPlugin |=
                Fields.objects(daemonSet.podSpec(), "volumes").stream()
                        .anyMatch(volume ->
                                Fields.text(volume, "hostPath", "path")
                                        .matches(".*/cni/net\\.d/?"));
        hasCilium |= daemonSet.name().equals("cilium");
        K3sObjects.findBalancedService(daemonSet).ifPresent(balancedServices::add);
    }

    private void observePod(ImportedObject pod) {
        if (OldControlPlane.isStaticPod(pod)) {
            observeCommand(
                    pod.label("component"), Fields.text(pod.podSpec(), "nodeName"), pod.tree());
        } else if (!Fields.flag(pod.podSpec(), "hostNetwork")) {
            Fields.objects(pod.tree(), "status", "podIPs").stream()
                    .flatMap(one -> IpAddress.find(Fields.text(one, "ip")).stream())
                    .forEach(ip ->
                            podIpsBySubnet.putIfAbsent(
                                    new IpRange(ip, ip.isV4() ? 24 : 64, false).masked(), ip));
        }
    }

    /**
     * Reads the manifests of the programs without a mirror pod. A kubelet deletes that pod when the
     * operator moves the manifest away to stop the program.
     */
    void observeManifests(Path kubernetesDirectory) {
        for (String program : OldControlPlane.COMPONENTS) {
            for (String directory : List.of("manifests", "")) {
                Path file = kubernetesDirectory.resolve(directory, program + ".yaml");
                if (!flags.knows(program) && Files.exists(file)) {
                    observeCommand(program, file.toString(), readYaml(file));
                }
            }
        }
    }

    private void observeCommand(String program, String machine, JsonNode pod) {
        Fields.objects(pod, "spec", "containers")
                .forEach(container -> flags.addCommand(program, machine, words(container)));
    }

    private void observeNode(ImportedObject node) {
        podRanges.addAll(Fields.strings(node.tree(), "spec", "podCIDRs"));
        podCapacities.put(node.name(), Fields.text(node.tree(), "status", "capacity", "pods"));
        nodesByAddress.put(node.name(), node.name());
        for (ObjectNode one : Fields.objects(node.tree(), "status", "addresses")) {
            String address = ApiNames.canonical(Fields.text(one, "address"));
            nodesByAddress.merge(
                    address, node.name(), BinaryOperator.minBy(Comparator.<String>naturalOrder()));
            if (Fields.text(one, "type").equals("InternalIP")) {
                IpAddress.find(address).ifPresent(nodeIps::add);
            }
        }
        String arguments = node.annotation("k3s.io/node-args");
        if (!arguments.isEmpty()) {
            flags.addK3s(
                    node.name(),
                    Fields.strings(parse(arguments)),
                    parse(node.annotation("k3s.io/node-env")));
        }
    }

    static List<String> words(ObjectNode container) {
        return Stream.of("command", "args")
                .flatMap(field -> Fields.strings(container, field).stream())
                .toList();
    }

    private static JsonNode data(ObjectNode configMap, String key) {
        return parse(Fields.text(configMap, "data", key));
    }

    private static JsonNode parse(String yaml) {
        return YamlTrees.parse((yaml.isBlank() ? "{}" : yaml).getBytes(StandardCharsets.UTF_8))
                .value();
    }

    /**
     * @throws ConfigException naming the file
     */
    static JsonNode readYaml(Path file) {
        if (!Files.isRegularFile(file)) {
            throw new ConfigException("there is no file " + file);
        }
        try {
            return YamlTrees.parseFile(Files.readAllBytes(file)).value();
        } catch (IOException e) {
            throw new ConfigException("cannot read %s: %s".formatted(file, e), e);
        } catch (ApiStatusException e) {
            throw new ConfigException(file + " is not valid YAML: " + e.getMessage(), e);
        }
    }
}
