package io.trireme.deploy.importing;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.protobuf.Envelope;
import io.trireme.api.codec.protobuf.ObjectMessage;
import io.trireme.api.codec.protobuf.ProtobufFormatException;
import io.trireme.api.kinds.Fields;
import io.trireme.api.status.ApiStatusException;
import io.trireme.store.Bytes;

import tools.jackson.databind.node.ObjectNode;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The traces of the old cluster's configuration in its objects. {@link SettingsPlan} reads them.
 */
final class ClusterFacts {
    /** The flags of kube-apiserver, kube-controller-manager and k3s, without dashes. */
    final Map<String, String> flags = new TreeMap<>();

    /** The allocators' ranges by the last part of their keys, such as {@code serviceips}. */
    final Map<String, String> ranges = new TreeMap<>();

    final Set<String> podRanges = new TreeSet<>();
    final Set<String> nodeAddresses = new TreeSet<>();
    final Set<String> issuers = new TreeSet<>();
    List<String> serviceRanges = List.of();
    String apiServiceIp = "";
    String dnsServiceIp = "";
    String rootCa = "";
    boolean hasKubeProxy;
    boolean hasNetworkPlugin;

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
            default -> {}
        }
        if (object.type().equals("nodes")) {
            observeNode(object);
        } else if (object.type().equals("daemonsets.apps")) {
            hasNetworkPlugin |=
                    Fields.objects(tree, "spec", "template", "spec", "volumes").stream()
                            .anyMatch(
                                    volume ->
                                            Fields.text(volume, "hostPath", "path")
                                                    .matches(".*/cni/net\\.d/?"));
        } else if (OldControlPlane.isStaticPod(object)
                && object.label("component").matches("kube-(apiserver|controller-manager)")) {
            for (ObjectNode container : Fields.objects(tree, "spec", "containers")) {
                var words = new ArrayList<>(Fields.strings(container, "command"));
                words.addAll(Fields.strings(container, "args"));
                observeFlags(words);
            }
        }
    }

    private void observeNode(ImportedObject node) {
        podRanges.addAll(Fields.strings(node.tree(), "spec", "podCIDRs"));
        nodeAddresses.add(node.name());
        Fields.objects(node.tree(), "status", "addresses")
                .forEach(address -> nodeAddresses.add(Fields.text(address, "address")));
        String arguments = node.annotation("k3s.io/node-args");
        if (arguments.startsWith("[\"server\"")) {
            try {
                observeFlags(
                        Fields.strings(Json.parse(arguments.getBytes(StandardCharsets.UTF_8))));
            } catch (ApiStatusException _) {
                // Someone edited the annotation. The plan checks k3s' defaults against the objects.
            }
        }
    }

    /** Reads {@code --name=value} and {@code --name value}. */
    private void observeFlags(List<String> words) {
        for (int i = 0; i < words.size(); i++) {
            if (!words.get(i).startsWith("--")) {
                continue;
            }
            String[] flag = words.get(i).substring(2).split("=", 2);
            boolean separate = i + 1 < words.size() && !words.get(i + 1).startsWith("--");
            String value = flag.length == 2 ? flag[1] : separate ? words.get(i + 1) : "true";
            if (flag[0].matches("kube-(apiserver|controller-manager)-arg")) {
                observeFlags(List.of("--" + value.replaceFirst("^-+", "")));
            } else {
                flags.putIfAbsent(flag[0], value);
                if (flag[0].equals("service-account-issuer")) {
                    issuers.add(value);
                }
            }
        }
    }

    Optional<String> findFlag(String name) {
        return Optional.ofNullable(flags.get(name)).filter(value -> !value.isEmpty());
    }
}
