package io.trireme.deploy;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.YamlTrees;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.deploy.cluster.LocalCluster;

import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** {@code trireme addon} against three servers in this process. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class AddonsIT {
    private static final String MAPS = "/api/v1/namespaces/default/configmaps/";
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";
    private static final String DEFINITIONS =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/";
    private static final String WEBHOOKS =
            "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/";

    @TempDir private static Path directory;
    private static LocalCluster cluster;
    private static final Map<String, ControlPlane> servers = new TreeMap<>();
    private static HttpTransport transport;

    @BeforeAll
    static void start() throws IOException {
        cluster = LocalCluster.forThisProcess(directory.resolve("cluster"), 3);
        var addresses = new ArrayList<URI>();
        for (var member : cluster.layout().servers()) {
            start(member.name());
            addresses.add(URI.create("https://" + member.api()));
        }
        var admin = cluster.admin();
        transport =
                new HttpTransport(
                        HttpTransportConfig.of(
                                addresses,
                                TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key())));
        eventually().until(() -> exists("/api/v1/namespaces/default/serviceaccounts/default"));
        eventually()
                .until(
                        () ->
                                new CommandRun().run(arguments("enable", "ingress", "--dry-run"))
                                        == 0);
    }

    private static void start(String server) throws IOException {
        var config = cluster.configuration(server, "--backup-interval=0", "--archive-retention=0");
        servers.put(server, ControlPlane.open(config, InstantSource.system(), new SecureRandom()));
    }

    @AfterAll
    static void stop() {
        if (transport != null) {
            transport.close();
        }
        servers.values().forEach(ControlPlane::close);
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

        assertContains("widget shop/one", addon(0, "add", file + "", "-n=shop", "--dry-run"));
        assertFalse(exists(namespace));
        addon(0, "add", file + "", "-n=shop", "--yes");
        // The webhook would have rejected the Widget.
        assertTrue(exists(widget) && exists(WEBHOOKS + "shop"));

        write("shop.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}");
        addon(0, "add", file + "", "-n=shop", "--yes");
        assertFalse(exists(widget) || exists(WEBHOOKS + "shop"));
        for (String kept : List.of(namespace, claim, definition)) {
            assertFalse(get(kept).path("metadata").has("deletionTimestamp"), kept);
        }
        assertContains("shop: persistentvolumeclaim shop/data was kept", addon(0, "list"));

        addon(0, "remove", "shop", "--delete-data", "--yes");
        assertFalse(exists(definition) || exists(namespace) || exists(settings));
        assertFalse(addon(0, "list").contains("shop"));
    }

    @Test
    void helmsDeleteHookIsSkippedAndThePlanSaysSo() throws Exception {
        String hook =
                "{apiVersion: v1, kind: ConfigMap, metadata: {name: erase, annotations: {helm.sh/hook: pre-delete}}}";
        Path file = write("chart.yaml", hook + "\n---\n" + configMap("chart", "a"));

        assertContains(
                "chart.yaml:1: Helm's pre-delete hooks are not applied",
                addon(0, "add", file + "", "--yes"));

        assertTrue(exists(MAPS + "chart"));
        assertFalse(exists(MAPS + "erase"));
        assertContains("already has this change", addon(0, "add", file + "", "--yes"));
    }

    @Test
    void objectThatOthersHaveReplacedIsNotPruned() throws Exception {
        Path file = write("replaced.yaml", configMap("replaced", "ours"));
        addon(0, "add", file + "", "--yes");
        // An update that fails prunes nothing, and no longer repairs the ConfigMap.
        write("replaced.yaml", "{apiVersion: example.org/v1, kind: Absent, metadata: {name: a}}");
        assertContains(
                "error: replaced.yaml:1: absent a: the cluster has no kind Absent",
                addon(1, "add", file + "", "--yes"));
        assertTrue(send("DELETE", MAPS + "replaced", "").success());
        create(MAPS, "metadata: {name: replaced, labels: {trireme.io/addon: replaced}}");

        assertContains("no longer belongs", addon(0, "remove", "replaced", "--yes"));

        assertTrue(exists(MAPS + "replaced"));
    }

    @Test
    void secondAddonGetsAnObjectOnlyWhenTheFirstGivesItUp() throws Exception {
        addon(0, "add", write("first.yaml", configMap("shared", "first")) + "", "--yes");
        JsonNode before = get(MAPS + "shared");

        assertContains(
                "error: second.yaml:1: configmap default/shared: it belongs to the add-on first",
                addon(1, "add", write("second.yaml", configMap("shared", "second")) + "", "--yes"));
        assertEquals(before, get(MAPS + "shared"));
        addon(0, "remove", "first", "--yes");

        eventually().until(() -> value("shared").equals("second"));
        assertEquals(before.at("/metadata/uid"), get(MAPS + "shared").at("/metadata/uid"));
    }

    @Test
    void brokenAndHangingAddonsDoNotHoldUpOthers() throws Exception {
        try (var silent = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            silent.setSoTimeout(120_000);
            create(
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
            addon(1, "add", broken + "", "--yes");
            addon(
                    0,
                    "add",
                    write("hanging.yaml", configMap("hanging", "a")) + "",
                    "--yes",
                    "--no-wait");

            try (var _ = silent.accept()) {
                addon(0, "add", write("other.yaml", configMap("other", "a")) + "", "--yes");
                assertEquals("PROGRESSING", status("hanging").path("phase").asString());
            }
        }
        assertContains("broken: broken.yaml:6: configmap default/typo: ", addon(0, "list"));
        assertContains(".dta", status("broken").at("/findings/0/message").asString());
        eventually()
                .untilAsserted(
                        () ->
                                assertContains(
                                        "add-on broken has failed",
                                        get("/trireme/v1/cluster").path("warnings").toString()));
        addon(0, "remove", "hanging", "--yes");
    }

    /** Last, since it leaves two servers. */
    @Test
    @Order(Integer.MAX_VALUE)
    void newLeaderRepairsAndPrunesALargeAddonAndWritesNothingElse() throws Exception {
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
        addon(0, "add", file + "", "--yes");
        JsonNode secret = get("/api/v1/namespaces/default/secrets/s");
        JsonNode large = get(MAPS + "large-0").path("metadata");
        String leader = get("/trireme/v1/leaders").at("/store/leader").asString();

        servers.remove(leader).close();
        eventually()
                .until(
                        () ->
                                send("PUT", MAPS + "drifting", configMap("drifting", "wrong"))
                                        .success());
        assertTrue(send("DELETE", MAPS + "large-2", "").success());

        eventually().until(() -> value("drifting").equals("right") && exists(MAPS + "large-2"));
        assertNotEquals(leader, get("/trireme/v1/leaders").at("/store/leader").asString());
        assertEquals(secret, get("/api/v1/namespaces/default/secrets/s"));
        assertEquals(large, get(MAPS + "large-0").path("metadata"));
        write("large.yaml", small);
        addon(0, "add", file + "", "--yes");
        assertFalse(exists(MAPS + "large-0"));
    }

    @Test
    void onlyAnAdministratorMayUseTheRoutes() throws Exception {
        create(
                RBAC + "clusterroles/",
                """
            metadata: {name: almost}
            rules:
              - {nonResourceURLs: ['*'], verbs: ['*']}
              - {apiGroups: [''], resources: [secrets, configmaps], verbs: ['*']}
            """);
        for (String role : List.of("almost", "cluster-admin")) {
            create(
                    RBAC + "clusterrolebindings/",
                    "{metadata: {name: user-%1$s}, roleRef: {kind: ClusterRole, name: %1$s}, subjects: [{kind: User, name: %1$s}]}"
                            .formatted(role));
        }
        var admin = new ApiClient(transport);
        String route = "/trireme/v1/addons";

        eventually()
                .until(
                        () ->
                                admin.impersonating("cluster-admin")
                                        .call(ApiCall.get(route))
                                        .success());
        eventually()
                .untilAsserted(
                        () -> {
                            var response =
                                    admin.impersonating("almost").call(call("POST", route, "{}"));
                            assertEquals(403, response.status());
                            assertContains(
                                    "need a cluster administrator",
                                    new String(response.body(), UTF_8));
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
                addon(1, "enable", "ingress", "--address=192.0.2.1"));

        addon(0, "enable", "ingress", "--address=203.0.113.7", "--yes", "--no-wait");
        addon(0, "enable", "ingress", "--image=example.com/traefik:1", "--yes", "--no-wait");
        eventually()
                .untilAsserted(() -> assertContains("example.com/traefik:1", get(deployment) + ""));
        eventually()
                .untilAsserted(
                        () ->
                                assertContains(
                                        "203.0.113.7",
                                        get("/api/v1/namespaces/trireme-ingress/services/traefik")
                                                        .path("status")
                                                + ""));
        assertFalse(get(deployment).toString().contains("kubernetesGateway"));
        for (String kind :
                List.of(
                        "GatewayClass:gatewayclasses",
                        "Gateway:gateways",
                        "HTTPRoute:httproutes")) {
            create(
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
                    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
                """
                            .formatted(kind.split(":", 2)[0], kind.split(":", 2)[1]));
        }

        eventually()
                .until(() -> exists("/apis/gateway.networking.k8s.io/v1/gatewayclasses/traefik"));
        assertContains("kubernetesGateway", get(deployment).toString());
        addon(0, "disable", "ingress", "--yes");
        assertFalse(exists(deployment));
    }

    private static String configMap(String name, String value) {
        return "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s}\ndata: {key: '%s'}\n"
                .formatted(name, value);
    }

    private static Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private static String[] arguments(String... arguments) {
        var all = new ArrayList<>(List.of("addon", "--dir=" + cluster.folder()));
        all.addAll(List.of(arguments));
        return all.toArray(String[]::new);
    }

    /** Runs the command, and returns all that it printed. */
    private static String addon(int exitCode, String... arguments) {
        var command = new CommandRun();
        int actual = command.run(arguments(arguments));
        String printed = command.out.toString() + command.err;
        assertEquals(exitCode, actual, printed);
        return printed;
    }

    private static JsonNode status(String name) {
        return Json.parse(addon(0, "list", "-o=json").getBytes(UTF_8))
                .path("addons")
                .valueStream()
                .filter(one -> one.path("name").asString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static ApiCall call(String method, String path, String yaml) {
        byte[] body =
                yaml.isEmpty()
                        ? new byte[0]
                        : Json.write(YamlTrees.parse(yaml.getBytes(UTF_8)).value());
        return new ApiCall(
                method, path, new TreeMap<>(Map.of("content-type", "application/json")), body);
    }

    private static ApiResponse send(String method, String path, String yaml)
            throws InterruptedException {
        return transport.call(call(method, path, yaml));
    }

    private static void create(String collection, String yaml) throws InterruptedException {
        var response = send("POST", collection.substring(0, collection.length() - 1), yaml);
        assertEquals(201, response.status(), () -> new String(response.body(), UTF_8));
    }

    private static JsonNode get(String path) throws InterruptedException {
        var response = transport.call(ApiCall.get(path));
        assertEquals(200, response.status(), path);
        return Json.parse(response.body());
    }

    private static boolean exists(String path) throws InterruptedException {
        int status = transport.call(ApiCall.get(path)).status();
        assertTrue(status == 200 || status == 404, () -> status + " for " + path);
        return status == 200;
    }

    private static String value(String configMap) throws InterruptedException {
        return get(MAPS + configMap).at("/data/key").asString();
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(2)).ignoreExceptions();
    }
}
