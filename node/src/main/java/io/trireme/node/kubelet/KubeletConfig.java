package io.trireme.node.kubelet;

import io.fabric8.kubernetes.api.model.Taint;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The kubelet's settings.
 *
 * @param rootDirectory holds the pods' volumes and files
 * @param clusterDns the name server of pods whose {@code dnsPolicy} asks for the cluster's
 * @param resolvConf the node's resolver configuration, for the other policies
 * @param taints set when the Node is created, and never again
 * @param port of the kubelet's server, for the Node's status
 */
public record KubeletConfig(
        Path rootDirectory,
        Path podLogsDirectory,
        Optional<InetAddress> clusterDns,
        String clusterDomain,
        Optional<Path> resolvConf,
        Map<String, String> nodeLabels,
        List<Taint> taints,
        int maxPods,
        int port,
        CloudConfig cloud) {
    public KubeletConfig {
        rootDirectory = rootDirectory.toAbsolutePath();
        podLogsDirectory = podLogsDirectory.toAbsolutePath();
        nodeLabels = Collections.unmodifiableSortedMap(new TreeMap<>(nodeLabels));
        taints = List.copyOf(taints);
        if (maxPods < 1) {
            throw new IllegalArgumentException("max-pods must be at least 1, not " + maxPods);
        }
    }
}
