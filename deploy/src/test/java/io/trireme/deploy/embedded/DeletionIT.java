package io.trireme.deploy.embedded;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;

/** Whatever was stored can be deleted: in a full store, and past a dead conversion webhook. */
final class DeletionIT {
    private static final int QUOTA_BYTES = 16 << 20;
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String DEFINITIONS =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final String NAMESPACES = "/api/v1/namespaces";
    private static final String LEASE =
            "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager";
    private static final String VERSION =
            "{'name':'%s','served':true,'storage':%b,'schema':{'openAPIV3Schema':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}}";

    private static EmbeddedControlPlane kubernetes;
    private static HttpTransport transport;

    @BeforeAll
    static void open() throws Exception {
        kubernetes = EmbeddedControlPlane.open(List.of("--quota-backend-bytes=" + QUOTA_BYTES));
        var tls = TlsContexts.mutual(kubernetes.ca(), kubernetes.certificate(), kubernetes.key());
        transport = new HttpTransport(HttpTransportConfig.of(List.of(kubernetes.address()), tls));
    }

    @AfterAll
    static void close() {
        transport.close();
        kubernetes.close();
    }

    @Test
    void deletingTheNamespaceEmptiesAFullStoreWhileTheLeaderRenews() throws Exception {
        fill(define("scans"));
        String renewed = text(LEASE, "/spec/renewTime");
        eventually(() -> !text(LEASE, "/spec/renewTime").equals(renewed));

        must("DELETE", NAMESPACES + "/scans", "");

        awaitGone(NAMESPACES + "/scans");
        eventually(DeletionIT::isWritable);
    }

    @Test
    void deletingTheDefinitionEmptiesAFullStore() throws Exception {
        fill(define("audits"));

        must("DELETE", DEFINITIONS + "/reports.audits.test", "");

        awaitGone(DEFINITIONS + "/reports.audits.test");
        eventually(DeletionIT::isWritable);
    }

    @Test
    void aDeadConversionWebhookHoldsNeitherAnObjectNorItsNamespace() throws Exception {
        String reports = define("convert");
        must("POST", reports, report("convert", "left", ""));
        must("POST", reports, report("convert", "owner", ""));
        // The Service does not exist, so nothing is dialled.
        must(
                "PATCH",
                DEFINITIONS + "/reports.convert.test",
                """
                {'spec':{'versions':[%s,%s],'conversion':{'strategy':'Webhook','webhook':{
                 'conversionReviewVersions':['v1'],
                 'clientConfig':{'service':{'namespace':'convert','name':'removed'}}}}}}
                """
                        .formatted(VERSION.formatted("v1", false), VERSION.formatted("v2", true)));
        eventually(() -> call("GET", reports.replace("/v1/", "/v2/"), "").status() == 500);

        must("DELETE", reports + "/owner?propagationPolicy=Foreground", "");
        awaitGone(reports + "/owner");
        must("DELETE", NAMESPACES + "/convert", "");

        awaitGone(NAMESPACES + "/convert");
    }

    /** Creates a namespace and a definition of that name, and returns the collection's path. */
    private static String define(String name) throws InterruptedException {
        must("POST", NAMESPACES, "{'metadata':{'name':'%s'}}".formatted(name));
        must(
                "POST",
                DEFINITIONS,
                """
                {'metadata':{'name':'reports.%s.test'},'spec':{'group':'%<s.test','scope':'Namespaced',
                 'names':{'plural':'reports','kind':'Report'},'versions':[%s]}}
                """
                        .formatted(name, VERSION.formatted("v1", true)));
        String reports = "/apis/%s.test/v1/namespaces/%<s/reports".formatted(name);
        eventually(() -> call("GET", reports, "").success());
        return reports;
    }

    private static String report(String group, String name, String text) {
        return "{'apiVersion':'%s.test/v1','kind':'Report','metadata':{'name':'%s'},'text':'%s'}"
                .formatted(group, name, text);
    }

    /**
     * The history of an earlier test may raise the alarm for a moment; the reports must keep it up.
     * It clears only below 90 % of the quota, so the last report goes from 85 % past that at once.
     */
    private static void fill(String reports) throws InterruptedException {
        String group = reports.split("[/.]", -1)[2];
        String text = "r".repeat(QUOTA_BYTES / 40);
        for (int i = 1; i <= 35; i++) {
            String report = report(group, "r" + i, i < 35 ? text : text.repeat(3));
            await().pollDelay(Duration.ZERO)
                    .atMost(LIMIT)
                    .until(() -> call("POST", reports, report).success());
        }
        eventually(() ->
                call("POST", reports, report(group, "r" + UUID.randomUUID(), text)).status()
                        == 507);
        assertFalse(isWritable());
    }

    private static boolean isWritable() throws InterruptedException {
        return call(
                        "POST",
                        NAMESPACES + "/default/configmaps",
                        "{'metadata':{'generateName':'probe-'}}")
                .success();
    }

    private static void awaitGone(String path) {
        eventually(() -> call("GET", path, "").status() == 404);
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(LIMIT).until(condition);
    }

    private static String text(String path, String pointer) throws InterruptedException {
        return Json.parse(must("GET", path, "").body()).at(pointer).asString();
    }

    private static ApiResponse must(String method, String path, String json)
            throws InterruptedException {
        var response = call(method, path, json);
        assertTrue(response.success(), () -> new String(response.body(), UTF_8));
        return response;
    }

    private static ApiResponse call(String method, String path, String json)
            throws InterruptedException {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        return transport.call(
                new ApiCall(
                        method,
                        path,
                        new TreeMap<>(Map.of("content-type", type)),
                        json.replace('\'', '"').getBytes(UTF_8)));
    }
}
