package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.assertContains;
import static io.trireme.deploy.TestCluster.call;
import static io.trireme.deploy.TestCluster.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** {@code trireme addon} against a server in this process. */
final class AddonsIT {
    private static final String MAPS = "/api/v1/namespaces/default/configmaps/";
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";
    private static final String DEFINITIONS =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/";
    private static final String WEBHOOKS =
            "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/";

    @TempDir private static Path directory;
    @AutoClose private static TestCluster cluster;
    private static AddonCommands addons;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.started(directory.resolve("cluster"), 1);
        addons = AddonCommands.onceAllowed(cluster);
    }

    @Test
    void objectsAreAppliedInOrderAndPrunedExceptThoseWithData() throws Exception {
        Path file =
                write(
                        "shop.yaml",
                        """
                        apiVersion: admissionregistration.k8s.io/v1
                        kind: ValidatingWebhookConfiguration
                        metadata: {name: shop}
                        webhooks:
                          - name: shop.example.com
                            admissionReviewVersions: [v1]
                            sideEffects: None
                            clientConfig: {service: {namespace: shop, name: absent}}
                            rules: [{operations: [CREATE], apiGroups: [example.com], apiVersions: [v1], resources: [widgets]}]
                        ---
                        {apiVersion: example.com/v1, kind: Widget, metadata: {name: one}}
                        ---
                        apiVersion: v1
                        kind: PersistentVolumeClaim
                        metadata: {name: data}
                        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                        ---
                        {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}
                        ---
                        apiVersion: apiextensions.k8s.io/v1
                        kind: CustomResourceDefinition
                        metadata: {name: widgets.example.com}
                        spec:
                          group: example.com
                          scope: Namespaced
                          names: {kind: Widget, plural: widgets}
                          versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
                        ---
                        {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
                        """);
        String namespace = "/api/v1/namespaces/shop";
        String claim = namespace + "/persistentvolumeclaims/data";
        String definition = DEFINITIONS + "widgets.example.com";
        String widget = "/apis/example.com/v1/namespaces/shop/widgets/one";
        String settings = namespace + "/configmaps/settings";

        assertContains("widget shop/one", addons.run(0, "add", file + "", "-n=shop", "--dry-run"));
        assertFalse(cluster.exists(namespace));
        addons.run(0, "add", file + "", "-n=shop", "--yes");
        // The webhook would have rejected the Widget.
        assertTrue(cluster.exists(widget) && cluster.exists(WEBHOOKS + "shop"));

        write("shop.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}");
        addons.run(0, "add", file + "", "-n=shop", "--yes");
        assertFalse(cluster.exists(widget) || cluster.exists(WEBHOOKS + "shop"));
        for (String kept : List.of(namespace, claim, definition)) {
            assertFalse(cluster.get(kept).path("metadata").has("deletionTimestamp"), kept);
        }
        assertContains("shop: persistentvolumeclaim shop/data was kept", addons.run(0, "list"));

        addons.run(0, "remove", "shop", "--delete-data", "--yes");
        assertFalse(
                cluster.exists(definition)
                        || cluster.exists(namespace)
                        || cluster.exists(settings));
        assertFalse(addons.run(0, "list").contains("shop"));
    }

    @Test
    void helmsDeleteHookIsSkippedAndThePlanSaysSo() throws Exception {
        String hook =
                "{apiVersion: v1, kind: ConfigMap, metadata: {name: erase, annotations: {helm.sh/hook: pre-delete}}}";
        Path file = write("chart.yaml", hook + "\n---\n" + configMap("chart", "a"));

        assertContains(
                "chart.yaml:1: Helm's pre-delete hooks are not applied",
                addons.run(0, "add", file + "", "--yes"));

        assertTrue(cluster.exists(MAPS + "chart"));
        assertFalse(cluster.exists(MAPS + "erase"));
        assertContains("already has this change", addons.run(0, "add", file + "", "--yes"));
    }

    @Test
    void objectThatOthersHaveReplacedIsNotPruned() throws Exception {
        Path file = write("replaced.yaml", configMap("replaced", "ours"));
        addons.run(0, "add", file + "", "--yes");
        // An update that fails prunes nothing, and no longer repairs the ConfigMap.
        write("replaced.yaml", "{apiVersion: example.org/v1, kind: Absent, metadata: {name: a}}");
        assertContains(
                "error: replaced.yaml:1: absent a: the cluster has no kind Absent",
                addons.run(1, "add", file + "", "--yes"));
        assertTrue(cluster.send("DELETE", MAPS + "replaced", "").success());
        cluster.create(MAPS, "metadata: {name: replaced, labels: {trireme.io/addon: replaced}}");

        assertContains("no longer belongs", addons.run(0, "remove", "replaced", "--yes"));

        assertTrue(cluster.exists(MAPS + "replaced"));
    }

    @Test
    void secondAddonGetsAnObjectOnlyWhenTheFirstGivesItUp() throws Exception {
        addons.run(0, "add", write("first.yaml", configMap("shared", "first")) + "", "--yes");
        JsonNode before = cluster.get(MAPS + "shared");

        assertContains(
                "error: second.yaml:1: configmap default/shared: it belongs to the add-on first",
                addons.run(
                        1,
                        "add",
                        write("second.yaml", configMap("shared", "second")) + "",
                        "--yes"));
        assertEquals(before, cluster.get(MAPS + "shared"));
        assertContains(
                "pass --name first", addons.run(0, "add", directory + "/second.yaml", "--dry-run"));
        addons.run(0, "remove", "first", "--yes");

        eventually().until(() -> value("shared").equals("second"));
        assertEquals(before.at("/metadata/uid"), cluster.get(MAPS + "shared").at("/metadata/uid"));
    }

    @Test
    void brokenAndHangingAddonsDoNotHoldUpOthers() throws Exception {
        try (var silent = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            silent.setSoTimeout(120_000);
            cluster.create(
                    WEBHOOKS,
                    """
                    metadata: {name: silent}
                    webhooks:
                      - name: silent.example.com
                        admissionReviewVersions: [v1]
                        sideEffects: None
                        timeoutSeconds: 30
                        clientConfig: {url: 'https://127.0.0.1:%d'}
                        objectSelector: {matchLabels: {trireme.io/addon: hanging}}
                        rules: [{operations: [CREATE], apiGroups: [''], apiVersions: [v1], resources: [configmaps]}]
                    """
                            .formatted(silent.getLocalPort()));
            Path broken =
                    write(
                            "broken.yaml",
                            configMap("fine", "a")
                                    + "---\n"
                                    + configMap("typo", "a").replace("\ndata", "\ndta"));
            assertContains("broken.yaml:6: ", addons.run(1, "add", broken + "", "--dry-run"));
            assertContains("Nothing was changed", addons.run(1, "add", broken + "", "--yes"));
            assertFalse(addons.run(0, "list").contains("broken"));
            addons.run(1, "add", broken + "", "--yes", "--no-validate");
            addons.run(
                    0,
                    "add",
                    write("hanging.yaml", configMap("hanging", "a")) + "",
                    "--yes",
                    "--no-validate",
                    "--no-wait");

            try (var _ = silent.accept()) {
                addons.run(0, "add", write("other.yaml", configMap("other", "a")) + "", "--yes");
                assertEquals("PROGRESSING", addons.status("hanging").path("phase").asString());
            }
        }
        assertContains("broken: broken.yaml:6: configmap default/typo: ", addons.run(0, "list"));
        assertContains(".dta", addons.status("broken").at("/findings/0/message").asString());
        eventually()
                .untilAsserted(() ->
                        assertContains(
                                "add-on broken has failed",
                                cluster.get("/trireme/v1/cluster").path("warnings").toString()));
        addons.run(0, "remove", "hanging", "--yes");
    }

    @Test
    void newLeaderRepairsAndPrunesALargeAddonAndWritesNothingElse() throws Exception {
        try (var three = TestCluster.started(directory.resolve("three"), 3)) {
            stopLeaderUnderALargeAddon(three, AddonCommands.onceAllowed(three));
        }
    }

    private static void stopLeaderUnderALargeAddon(TestCluster cluster, AddonCommands addons)
            throws Exception {
        var text = new StringBuilder(configMap("drifting", "right"));
        text.append(
                "---\n{apiVersion: v1, kind: Secret, metadata: {name: s}, stringData: {a: b}}\n");
        String small = text.toString();
        for (int i = 0; i < 3; i++) {
            byte[] noise = new byte[500_000];
            new Random(i).nextBytes(noise);
            text.append("---\n")
                    .append(configMap("large-" + i, Base64.getEncoder().encodeToString(noise)));
        }
        Path file = write("large.yaml", text.toString());
        addons.run(0, "add", file + "", "--yes");
        JsonNode secret = cluster.get("/api/v1/namespaces/default/secrets/s");
        JsonNode large = cluster.get(MAPS + "large-0").path("metadata");
        String leader = cluster.get("/trireme/v1/leaders").at("/store/leader").asString();

        cluster.close(leader);
        eventually()
                .until(() ->
                        cluster.send("PUT", MAPS + "drifting", configMap("drifting", "wrong"))
                                .success());
        assertTrue(cluster.send("DELETE", MAPS + "large-2", "").success());

        eventually()
                .until(() ->
                        cluster.get(MAPS + "drifting").at("/data/key").asString().equals("right")
                                && cluster.exists(MAPS + "large-2"));
        assertNotEquals(leader, cluster.get("/trireme/v1/leaders").at("/store/leader").asString());
        assertEquals(secret, cluster.get("/api/v1/namespaces/default/secrets/s"));
        assertEquals(large, cluster.get(MAPS + "large-0").path("metadata"));
        write("large.yaml", small);
        addons.run(0, "add", file + "", "--yes");
        assertFalse(cluster.exists(MAPS + "large-0"));
    }

    @Test
    void onlyAnAdministratorMayUseTheRoutes() throws Exception {
        cluster.create(
                RBAC + "clusterroles/",
                """
                metadata: {name: almost}
                rules:
                  - {nonResourceURLs: ['*'], verbs: ['*']}
                  - {apiGroups: [''], resources: [secrets, configmaps], verbs: ['*']}
                """);
        for (String role : List.of("almost", "cluster-admin")) {
            cluster.create(
                    RBAC + "clusterrolebindings/",
                    "{metadata: {name: user-%1$s}, roleRef: {kind: ClusterRole, name: %1$s}, subjects: [{kind: User, name: %1$s}]}"
                            .formatted(role));
        }
        var admin = cluster.client();
        String route = "/trireme/v1/addons";

        eventually()
                .until(() ->
                        admin.impersonating("cluster-admin").call(ApiCall.get(route)).success());
        eventually()
                .untilAsserted(() -> {
                    var response = admin.impersonating("almost").call(call("POST", route, "{}"));
                    assertEquals(403, response.status());
                    assertContains(
                            "need a cluster administrator", new String(response.body(), UTF_8));
                });
        var almost = admin.impersonating("almost");
        for (String path :
                List.of(
                        "operations",
                        "operations/plan",
                        "operations/control",
                        "operations/tasks/report",
                        "upgrade",
                        "upgrade/package",
                        "secrets/keys",
                        "secrets/rotate",
                        "archive/purge")) {
            var response = almost.call(call("POST", "/trireme/v1/" + path, "{}"));
            assertEquals(403, response.status(), path);
            assertContains("need a cluster administrator", new String(response.body(), UTF_8));
        }
        assertEquals(403, almost.call(ApiCall.get(route)).status());
        assertEquals(200, almost.call(ApiCall.get("/trireme/v1/operations")).status());
    }

    @Test
    void ingressGetsItsAddressAndServesGatewaysOnceTheirKindsExist() throws Exception {
        String deployment = "/apis/apps/v1/namespaces/trireme-ingress/deployments/traefik";
        assertContains(
                "is not in load-balancer-pool",
                addons.run(1, "enable", "ingress", "--address=192.0.2.1"));

        addons.run(
                0,
                "enable",
                "ingress",
                "--address=203.0.113.7",
                "--read-timeout=10m",
                "--yes",
                "--no-wait");
        addons.run(0, "enable", "ingress", "--image=example.com/traefik:1", "--yes", "--no-wait");
        eventually()
                .untilAsserted(() ->
                        assertContains("example.com/traefik:1", cluster.get(deployment) + ""));
        eventually()
                .untilAsserted(() ->
                        assertContains(
                                "203.0.113.7",
                                cluster.get("/api/v1/namespaces/trireme-ingress/services/traefik")
                                                .path("status")
                                        + ""));
        assertContains(
                "websecure.transport.respondingTimeouts.readTimeout=10m",
                cluster.get(deployment) + "");
        assertContains("strictPrefixMatching", cluster.get(deployment) + "");
        for (String kind : List.of("GatewayClass", "Gateway", "HTTPRoute", "GRPCRoute")) {
            defineGatewayKind(kind, "v1");
        }
        defineGatewayKind("ReferenceGrant", "v1beta1");
        eventually()
                .untilAsserted(() ->
                        assertContains(
                                "also has TLSRoute v1, BackendTLSPolicy v1.",
                                addons.run(0, "list")));
        assertFalse(cluster.get(deployment).toString().contains("kubernetesGateway"));
        defineGatewayKind("TLSRoute", "v1");
        defineGatewayKind("BackendTLSPolicy", "v1");

        eventually()
                .until(() ->
                        cluster.exists(
                                "/apis/gateway.networking.k8s.io/v1/gatewayclasses/traefik"));
        assertContains("kubernetesGateway", cluster.get(deployment).toString());
        addons.run(0, "disable", "ingress", "--yes");
        assertFalse(cluster.exists(deployment));
    }

    @Test
    void namespaceIsCreatedAndRememberedAndAChangedJobIsReplaced() throws Exception {
        String job =
                "{apiVersion: batch/v1, kind: Job, metadata: {name: check}, spec: {suspend: true, template: {spec: {restartPolicy: Never, containers: [{name: c, image: '%s'}]}}}}";
        addons.run(
                0, "add", write("install.yaml", job.formatted("app:1")) + "", "-n=jobs", "--yes");

        String path = "/apis/batch/v1/namespaces/jobs/jobs/check";
        String pods = "/api/v1/namespaces/jobs/pods/";
        eventually().until(() -> cluster.exists("/api/v1/namespaces/jobs/serviceaccounts/default"));
        cluster.create(
                pods,
                """
                metadata:
                  name: old
                  finalizers: [example.com/hold]
                  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: check, uid: %s, blockOwnerDeletion: true}]
                spec: {containers: [{name: c, image: 'app:1'}]}
                """
                        .formatted(cluster.get(path).at("/metadata/uid")));
        assertContains(
                "image: Required value",
                addons.run(
                        1,
                        "add",
                        write("install.yaml", job.formatted("")) + "",
                        "--yes",
                        "--no-validate"));
        assertFalse(cluster.get(path).path("metadata").has("deletionTimestamp"));

        String changed = write("install.yaml", job.formatted("app:2")).toString();
        assertContains("it runs again", addons.run(0, "add", changed, "--dry-run"));
        addons.run(0, "add", changed, "--yes", "--no-wait");
        eventually()
                .until(() -> cluster.get(pods + "old").path("metadata").has("deletionTimestamp"));
        eventually().until(() -> addons.run(0, "list").contains("pods have not stopped"));
        assertContains("app:1", cluster.get(path) + "");

        var release = call("PATCH", pods + "old", "metadata: {finalizers: []}");
        assertEquals(200, cluster.client().call(release).status());
        addons.run(0, "add", changed, "--yes");
        assertContains("app:2", cluster.get(path) + "");
    }

    @Test
    void onlyAFileFromAnotherPlaceNeedsANameToReplaceAllObjects() throws Exception {
        for (String place : List.of("team1-v9", "team1-v10", "team2-v10")) {
            Files.createDirectory(directory.resolve(place));
            write(place + "/app.yaml", configMap(place, "a"));
        }
        addons.run(0, "add", directory + "/team1-v9/app.yaml", "--yes");
        addons.run(0, "add", directory + "/team1-v10/app.yaml", "--yes");

        assertContains(
                "--name app to replace it",
                addons.run(1, "add", directory + "/team2-v10/app.yaml", "--yes"));
        assertFalse(cluster.exists(MAPS + "team1-v9"));
        assertEquals("a", value("team1-v10"));
    }

    @Test
    void scriptMayAddFilesBeforeTheirNamespace() throws Exception {
        Path early = write("early.yaml", configMap("early, namespace: later", "a"));
        addons.run(0, "add", early + "", "--yes", "--no-wait", "--no-validate");
        cluster.create("/api/v1/namespaces/", "metadata: {name: later}");

        eventually().until(() -> cluster.exists("/api/v1/namespaces/later/configmaps/early"));
    }

    private static void defineGatewayKind(String kind, String version) throws InterruptedException {
        String plural = kind.toLowerCase(Locale.ROOT) + (kind.endsWith("s") ? "es" : "s");
        cluster.create(
                DEFINITIONS,
                """
                metadata:
                  name: %2$s.gateway.networking.k8s.io
                  annotations: {api-approved.kubernetes.io: unapproved}
                spec:
                  group: gateway.networking.k8s.io
                  scope: Cluster
                  names: {kind: %1$s, plural: %2$s}
                  versions:
                    - {name: %3$s, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
                """
                        .formatted(kind, plural, version));
    }

    private static String configMap(String name, String value) {
        return "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s}\ndata: {key: '%s'}\n"
                .formatted(name, value);
    }

    private static Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private static String value(String configMap) throws InterruptedException {
        return cluster.get(MAPS + configMap).at("/data/key").asString();
    }
}
