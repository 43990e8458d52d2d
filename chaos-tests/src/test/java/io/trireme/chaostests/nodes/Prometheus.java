package io.trireme.chaostests.nodes;

import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.cluster.TriremeScript;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;

/** A real Prometheus in the cluster's network, set up as {@code prometheus.yaml} says. */
record Prometheus(Programs network, RunningCommand process) implements AutoCloseable {
    static final List<String> RULE_FILES =
            List.of("prometheus-alerts.yaml", "prometheus-node-alerts.yaml");

    private static final String FIRST_SERVER = "172.30.0.11:6443";

    /** The network namespace is the cluster's own, so the port is free. */
    private static final String ADDRESS = "127.0.0.1:9090";

    static Path shipped(String file) {
        return TriremeScript.require().script().resolveSibling("deploy/three-nodes").resolve(file);
    }

    static Prometheus start(RealNodes nodes, Path directory)
            throws IOException, InterruptedException {
        var kubectl = nodes.cluster().kubectl();
        kubectl.run("apply", "-f", shipped("prometheus-rbac.yaml").toString()).requireSuccess();
        var secret = nodes.client().secrets().inNamespace("kube-system").withName("prometheus");
        String token =
                TestNamespace.await()
                        .until(
                                () -> secret.require().getData().getOrDefault("token", ""),
                                found -> !found.isEmpty());
        Files.write(directory.resolve("token"), Base64.getDecoder().decode(token));
        Files.copy(nodes.cluster().admin().ca(), directory.resolve("ca.crt"));
        for (String file : RULE_FILES) {
            Files.copy(shipped(file), directory.resolve(file));
        }
        Path config =
                Files.writeString(
                        directory.resolve("prometheus.yaml"),
                        Files.readString(shipped("prometheus.yaml"))
                                .replace("192.0.2.10:6443", FIRST_SERVER)
                                .replace("_interval: 15s", "_interval: 5s"));
        Programs network = nodes.onGateway();
        return new Prometheus(
                network,
                network.start(
                        "prometheus",
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + directory.resolve("data"),
                        "--web.listen-address=" + ADDRESS));
    }

    /** The series that a query finds now. */
    JsonNode query(String query) throws IOException, InterruptedException {
        return get("query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8))
                .path("result");
    }

    /** The data of a response of the HTTP API. */
    JsonNode get(String path) throws IOException, InterruptedException {
        String url = "http://" + ADDRESS + "/api/v1/" + path;
        return JsonMapper.shared()
                .readTree(network.output("busybox", "wget", "-qO-", "-Yoff", url))
                .path("data");
    }

    @Override
    public void close() {
        process.close();
    }
}
