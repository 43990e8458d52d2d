package io.trireme.deploy.embedded;

import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trireme.deploy.TestCluster;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.UUID;

/** Whatever was stored can be deleted: in a full store, and past a dead conversion webhook. */
final class DeletionIT {
    private static final int QUOTA_BYTES = 16 << 20;
    private static final String DEFINITIONS =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final String NAMESPACES = "/api/v1/namespaces";
    private static final String LEASE =
            "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager";
    private static final String VERSION =
            "{'name':'%s','served':true,'storage':%b,'schema':{'openAPIV3Schema':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}}";

    @TempDir private static Path directory;
    @AutoClose private static TestCluster cluster;

    @BeforeAll
    static void open() throws Exception {
        cluster = TestCluster.started(directory, 1, "--quota-backend-bytes=" + QUOTA_BYTES);
    }

    @Test
    void deletingTheNamespaceEmptiesAFullStoreWhileTheLeaderRenews() throws Exception {
        fill(define("scans"));
        String renewed = text(LEASE, "/spec/renewTime");
        patiently().until(() -> !text(LEASE, "/spec/renewTime").equals(renewed));

        cluster.require("DELETE", NAMESPACES + "/scans", "");

        awaitGone(NAMESPACES + "/scans");
        patiently().until(DeletionIT::isWritable);
    }

    @Test
    void deletingTheDefinitionEmptiesAFullStore() throws Exception {
        fill(define("audits"));

        cluster.require("DELETE", DEFINITIONS + "/reports.audits.test", "");

        awaitGone(DEFINITIONS + "/reports.audits.test");
        patiently().until(DeletionIT::isWritable);
    }

    @Test
    void aDeadConversionWebhookHoldsNeitherAnObjectNorItsNamespace() throws Exception {
        String reports = define("convert");
        cluster.require("POST", reports, report("convert", "left", ""));
        cluster.require("POST", reports, report("convert", "owner", ""));
        // The Service does not exist, so nothing is dialled.
        cluster.require(
                "PATCH",
                DEFINITIONS + "/reports.convert.test",
                """
                {'spec':{'versions':[%s,%s],'conversion':{'strategy':'Webhook','webhook':{
                 'conversionReviewVersions':['v1'],
                 'clientConfig':{'service':{'namespace':'convert','name':'removed'}}}}}}
                """
                        .formatted(VERSION.formatted("v1", false), VERSION.formatted("v2", true)));
        patiently()
                .until(() ->
                        cluster.send("GET", reports.replace("/v1/", "/v2/"), "").status() == 500);
        // The garbage collector looks for new kinds at its start, and then only every 30 s.
        cluster.start();

        cluster.require("DELETE", reports + "/owner?propagationPolicy=Foreground", "");
        awaitGone(reports + "/owner");
        cluster.require("DELETE", NAMESPACES + "/convert", "");

        awaitGone(NAMESPACES + "/convert");
    }

    /** Creates a namespace and a definition of that name, and returns the collection's path. */
    private static String define(String name) throws InterruptedException {
        cluster.require("POST", NAMESPACES, "{'metadata':{'name':'%s'}}".formatted(name));
        cluster.require(
                "POST",
                DEFINITIONS,
                """
                {'metadata':{'name':'reports.%s.test'},'spec':{'group':'%<s.test','scope':'Namespaced',
                 'names':{'plural':'reports','kind':'Report'},'versions':[%s]}}
                """
                        .formatted(name, VERSION.formatted("v1", true)));
        String reports = "/apis/%s.test/v1/namespaces/%<s/reports".formatted(name);
        patiently().until(() -> cluster.send("GET", reports, "").success());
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
            patiently().until(() -> cluster.send("POST", reports, report).success());
        }
        patiently()
                .until(() ->
                        cluster.send("POST", reports, report(group, "r" + UUID.randomUUID(), text))
                                        .status()
                                == 507);
        assertFalse(isWritable());
    }

    private static boolean isWritable() throws InterruptedException {
        return cluster.send(
                        "POST",
                        NAMESPACES + "/default/configmaps",
                        "{'metadata':{'generateName':'probe-'}}")
                .success();
    }

    private static void awaitGone(String path) {
        patiently().until(() -> cluster.send("GET", path, "").status() == 404);
    }

    private static String text(String path, String pointer) throws InterruptedException {
        return cluster.get(path).at(pointer).asString();
    }
}
