package io.trireme.chaostests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Inputs at the stated limits, with the commands' own heap and a server's smallest. */
@Tag("overload")
final class LargestInputsIT {
    private static final String TREES = "/apis/example.test/v1/namespaces/forest/trees";

    /** Its indentation would take 750 MB. */
    private static final String DEEP =
            "{\"a\":".repeat(490) + "[0" + ",0".repeat(760_000) + "]" + "}".repeat(490);

    /** Its tree takes the most memory for each byte. */
    private static final String WIDE = "{\"a\":[{}" + ",{}".repeat(510_000) + "]}";

    private static RunningCluster cluster;
    private static ProcessHandle server;
    private static HttpTransport api;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        cluster = RunningCluster.upWithHeap(1, 0, "512m");
        server = cluster.process("server-1");
        api =
                new HttpTransport(
                        HttpTransportConfig.of(
                                List.of(cluster.apiAddress("server-1")), cluster.adminTls()));
        post(
                "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
                """
                {"metadata": {"name": "trees.example.test"},
                 "spec": {"group": "example.test", "scope": "Namespaced", "names": {"kind": "Tree", "plural": "trees"},
                  "versions": [{"name": "v1", "served": true, "storage": true,
                   "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}\
                """);
        cluster.kubectl()
                .run("wait", "--for=condition=Established", "crd/trees.example.test")
                .requireSuccess();
    }

    @AfterEach
    void serverIsUp() {
        assertTrue(server.isAlive(), "the server has ended");
    }

    @AfterAll
    static void stop() throws IOException {
        api.close();
        cluster.close();
    }

    @Test
    void largestObjectsAreReadComparedBackedUpAndUndeleted(@TempDir Path files) throws Exception {
        post("/api/v1/namespaces", "{\"metadata\": {\"name\": \"forest\"}}");
        for (var tree : new TreeMap<>(Map.of("deep", DEEP, "wide", WIDE)).entrySet()) {
            String path = TREES + "/" + tree.getKey();
            post(
                    TREES,
                    "{\"apiVersion\":\"example.test/v1\",\"kind\":\"Tree\",\"metadata\":{\"name\":\"%s\"},\"spec\":%s}"
                            .formatted(tree.getKey(), tree.getValue()));
            patch(path, "{\"metadata\": {\"labels\": {\"a\": \"b\"}}}");
            for (String target : List.of(path, TREES)) {
                require(ApiCall.get(target + "?pretty=true"));
                require(ApiCall.get(target).withHeader("accept", "application/yaml"));
            }
            assertTrue(trireme("history", "tree", tree.getKey(), "-n=forest").contains("changed"));
        }

        String backup = files.resolve("backup").toString();
        trireme("backup create", backup);
        trireme("support-bundle", files.resolve("support.zip").toString());
        cluster.kubectl().run("delete", "namespace", "forest").requireSuccess();
        trireme("undelete", "namespace", "forest", "--yes");

        assertTrue(require(ApiCall.get(TREES + "/deep")).contains(DEEP));
        assertTrue(require(ApiCall.get(TREES + "/wide")).contains(WIDE));
    }

    @Test
    void undeleteHoldsOneObjectAtATime() throws Exception {
        post("/api/v1/namespaces", "{\"metadata\": {\"name\": \"shop\"}}");
        for (int i = 0; i < 150; i++) {
            post("/api/v1/namespaces/shop/configmaps", configMap("c" + i, "x".repeat(500_000)));
        }
        cluster.kubectl().run("delete", "namespace", "shop").requireSuccess();

        String plan =
                cluster.with(TriremeScript.require().with("TRIREME_JAVA_OPTIONS", "-Xmx48m"))
                        .trireme("undelete", "namespace", "shop", "--dry-run")
                        .requireSuccess()
                        .out();

        assertEquals(150, plan.lines().filter(line -> line.contains("configmaps shop/")).count());
    }

    @Test
    void longestHistoryIsPrintedAsJson() throws Exception {
        String maps = "/api/v1/namespaces/default/configmaps";
        post(maps, configMap("busy", ""));
        for (int i = 0; i < 300; i++) {
            // Few and long lines fill a diff as well as many, and are much faster to compare.
            String line = "version %03d %s\\n".formatted(i, "x".repeat(700));
            patch(maps + "/busy", configMap("busy", line.repeat(50)));
        }

        String json = trireme("history", "configmap", "busy", "--limit=10000", "--output=json");

        assertTrue(json.length() > 15_000_000 && json.contains("version 299"));
    }

    @Test
    void largestAddonIsPlanned(@TempDir Path files) throws Exception {
        var manifests = new StringBuilder();
        for (int i = 0; i < 62; i++) {
            manifests.append("---\n").append(configMap("c" + i, "a dashboard ".repeat(43_000)));
        }
        Path file = Files.writeString(files.resolve("dashboards.yaml"), manifests);

        assertTrue(trireme("addon add", file.toString(), "--dry-run").contains("c61"));
    }

    private static String configMap(String name, String value) {
        return "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"%s\"},\"data\":{\"a\":\"%s\"}}\n"
                .formatted(name, value);
    }

    private static String trireme(String command, String... options)
            throws IOException, InterruptedException {
        return cluster.trireme(command, options).requireSuccess().out();
    }

    private static void post(String path, String json) throws InterruptedException {
        write("POST", path, "application/json", json);
    }

    private static void patch(String path, String json) throws InterruptedException {
        write("PATCH", path, "application/merge-patch+json", json);
    }

    private static void write(String method, String path, String type, String json)
            throws InterruptedException {
        var headers = new TreeMap<>(Map.of("content-type", type));
        require(new ApiCall(method, path, headers, json.getBytes(UTF_8)));
    }

    private static String require(ApiCall call) throws InterruptedException {
        ApiResponse response = api.call(call);
        String body = new String(response.body(), UTF_8);
        assertTrue(response.success(), body);
        return body;
    }
}
