package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.call;
import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Add-ons of plain manifests beside other managers of their objects' fields. */
final class AddonFieldsIT {
    private static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
    private static final String SECRETS = "/api/v1/namespaces/default/secrets";
    private static final String WEBHOOK =
            "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/mesh";

    @TempDir private static Path directory;
    @AutoClose private static TestCluster cluster;
    private static AddonCommands addons;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.started(directory.resolve("cluster"), 1);
        addons = AddonCommands.onceAllowed(cluster);
    }

    @Test
    void adoptedObjectLosesTheFieldsThatTheManifestDrops() throws Exception {
        String manifest =
                """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: app}
                spec:
                  %s
                  selector: {matchLabels: {app: app}}
                  template:
                    metadata: {labels: {app: app}, annotations: {%s}}
                    spec: {containers: [{name: c, image: example.test/app:1}]}
                """;
        cluster.create(
                DEPLOYMENTS + "?fieldManager=helm",
                manifest.formatted("replicas: 0", "kept: a, later: b, old: c"));
        patch(
                DEPLOYMENTS + "/app",
                "controller",
                "spec: {template: {metadata: {annotations: {foreign: d}}}}");
        String annotations = "/spec/template/metadata/annotations";

        add("app", manifest.formatted("", "kept: a, later: b"));
        assertFalse(cluster.get(DEPLOYMENTS + "/app").at(annotations).has("old"));
        add("app", manifest.formatted("", "kept: a"));

        var live = cluster.get(DEPLOYMENTS + "/app");
        assertEquals("{\"foreign\":\"d\",\"kept\":\"a\"}", live.at(annotations).toString());
        assertEquals(0, live.at("/spec/replicas").asInt(-1));
    }

    @Test
    void adoptedSecretKeepsTheKeysThatNoManifestHad() throws Exception {
        cluster.create(
                SECRETS + "?fieldManager=kubectl-client-side-apply",
                "{metadata: {name: keys}, data: {password: YQ==, debug: Yg==}}");
        String manifest = "{apiVersion: v1, kind: Secret, metadata: {name: keys}, data: {%s}}";

        add("keys", manifest.formatted("debug: Yg=="));
        add("keys", manifest.formatted(""));

        assertEquals(
                "{\"password\":\"YQ==\"}", cluster.get(SECRETS + "/keys").path("data").toString());
    }

    @Test
    void controllerKeepsItsFieldsAndKubectlDoesNot() throws Exception {
        add(
                "mesh",
                """
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingWebhookConfiguration
                metadata: {name: mesh, labels: {person: manifest, controller: manifest}}
                webhooks:
                  - name: mesh.example.com
                    admissionReviewVersions: [v1]
                    sideEffects: None
                    failurePolicy: Ignore
                    clientConfig: {service: {namespace: mesh, name: absent}, caBundle: b2xk}
                """);
        patch(
                WEBHOOK,
                "pilot",
                """
                {"metadata": {"labels": {"controller": "pilot"}}, "webhooks": [
                 {"name": "mesh.example.com", "failurePolicy": "Fail", "clientConfig": {"caBundle": "bmV3"}}]}\
                """);
        changeByHandAndAwaitTheRepair();
        assertEquals("manifest", field("/metadata/labels/controller"));
        assertEquals(
                "Fail bmV3",
                field("/webhooks/0/failurePolicy")
                        + " "
                        + field("/webhooks/0/clientConfig/caBundle"));

        patch(WEBHOOK, "pilot", "{\"metadata\": {\"labels\": {\"controller\": \"pilot\"}}}");
        changeByHandAndAwaitTheRepair();

        assertEquals("pilot", field("/metadata/labels/controller"));
        patiently()
                .until(() ->
                        addons.run(0, "list")
                                .contains("pilot keeps changing .metadata.labels.controller"));
        assertEquals("Fail", field("/webhooks/0/failurePolicy"));
    }

    private static void changeByHandAndAwaitTheRepair() throws InterruptedException {
        patch(WEBHOOK, "kubectl-edit", "{\"metadata\": {\"labels\": {\"person\": \"edited\"}}}");
        patiently().until(() -> field("/metadata/labels/person").equals("manifest"));
    }

    private static String field(String pointer) throws InterruptedException {
        return cluster.get(WEBHOOK).at(pointer).asString();
    }

    private static void patch(String path, String manager, String patch)
            throws InterruptedException {
        var call =
                call("PATCH", path + "?fieldManager=" + manager, patch)
                        .withHeader("content-type", "application/strategic-merge-patch+json");
        assertEquals(200, cluster.client().call(call).status());
    }

    private static void add(String name, String manifest) throws Exception {
        addons.run(
                0,
                "add",
                Files.writeString(directory.resolve(name + ".yaml"), manifest) + "",
                "--yes");
    }
}
