package io.trireme.deploy;

import static io.trireme.deploy.AddonCluster.assertContains;
import static io.trireme.deploy.AddonCluster.call;
import static io.trireme.deploy.AddonCluster.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.helm.Helm;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** {@code addon add --chart} with the real helm. There are no nodes, so the tests end the pods. */
@Tag("helm")
final class ChartsIT {
    private static final String CHART = "--chart=src/test/resources/charts/shop";
    private static final String SHOP = "/api/v1/namespaces/shop/";
    private static final String SETTINGS = SHOP + "configmaps/settings";
    private static final String JOBS = "/apis/batch/v1/namespaces/shop/jobs";

    @TempDir private static Path directory;
    private static final AddonCluster cluster = new AddonCluster();

    @BeforeAll
    static void start() throws IOException {
        cluster.start(directory, 1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void chartIsInstalledUpgradedAndRemovedWithEachHookRunOnce() throws Exception {
        installsInTheOrderOfItsHooksAcrossARestart();
        String password = secret("password");

        stopsAtAFailedHookUntilTheCommandIsRepeated();
        assertEquals(password, secret("password"));
        assertEquals("db://" + password + "@two", secret("url"));
        assertTrue(cluster.exists(SHOP + "secrets/only-in-one"));

        assertContains("--hooks runs it", cluster.addon(0, "remove", "shop", "--dry-run"));
        cluster.addon(0, "remove", "shop", "--hooks", "--yes", "--no-wait");
        JsonNode erase = awaitPod("erase");
        assertTrue(cluster.exists(SETTINGS));
        end(erase, 0);
        eventually().until(() -> !cluster.addon(0, "list").contains("shop"));
        assertFalse(cluster.exists(SETTINGS) || cluster.exists(SHOP + "secrets/only-in-one"));
    }

    private void installsInTheOrderOfItsHooksAcrossARestart() throws Exception {
        cluster.addon(0, "add", CHART, "--version=1.0.0", "-n=shop", "--yes", "--no-wait");
        JsonNode migrate = awaitPod("migrate");
        cluster.stop("server-1");
        cluster.start("server-1");
        assertEquals(migrate.at("/metadata/uid"), awaitPod("migrate").at("/metadata/uid"));
        assertFalse(cluster.exists(SETTINGS));
        end(migrate, 0);

        JsonNode seed = awaitPod("seed");
        assertEquals(
                "{'lookup':'Active','ownKind':'true','removedApi':'false','tag':'one'}",
                cluster.get(SETTINGS).path("data").toString().replace('"', '\''));
        assertFalse(cluster.exists(SHOP + "serviceaccounts/worker"));
        end(seed, 0);

        eventually().until(() -> cluster.get(JOBS).path("items").isEmpty());
        assertContains("already has this change", cluster.addon(0, "add", CHART));
    }

    private void stopsAtAFailedHookUntilTheCommandIsRepeated() throws Exception {
        Path values = Files.writeString(directory.resolve("a,b.yaml"), "tag: two\r\n", UTF_16);
        String[] upgrade = {"add", CHART, "-f=" + values, "--yes", "--no-wait"};
        assertContains(
                "data.password was generated, and keeps its value", cluster.addon(0, upgrade));
        end(awaitPod("migrate"), 3);
        awaitPhase("FAILED");
        assertContains("exit code 3, see `kubectl logs -n shop migrate-", cluster.addon(0, "list"));
        assertEquals("one", cluster.get(SETTINGS).at("/data/tag").asString());
        assertContains("pass them again", cluster.addon(78, "add", CHART, "--yes"));

        cluster.addon(0, upgrade);
        end(awaitPod("migrate"), 0);
        awaitPhase("HEALTHY");
    }

    @Test
    void badInputNamesItsCauseAndChangesNothing() throws Exception {
        Path tab = Files.writeString(directory.resolve("tab.yaml"), "extra:\n\ta: b\n");
        Path empty = Files.writeString(directory.resolve("empty.yaml"), "");

        assertRejected(78, "a tag is required", "--set=tag=");
        assertRejected(1, ".dta", "--set=extra.dta=a");
        assertRejected(78, "has version 1.0.0, not 2", "--version=2");
        assertRejected(78, "tab.yaml: line 2", "-f=" + tab);
        assertRejected(78, "are empty", "-f=" + empty);
        assertRejected(2, "either FILE|DIR or --chart", "a.yaml");
        assertContains(
                "needs Helm 3.17",
                assertThrows(ConfigException.class, () -> Helm.open(directory + "/helm"))
                        .getMessage());

        assertFalse(
                cluster.exists("/api/v1/namespaces/bad")
                        || cluster.addon(0, "list").contains("bad"));
    }

    private static void assertRejected(int exitCode, String cause, String argument) {
        assertContains(
                cause,
                cluster.addon(exitCode, "add", CHART, "--name=bad", "-n=bad", "--yes", argument));
    }

    private static JsonNode awaitPod(String job) {
        String pods =
                SHOP + "pods?fieldSelector=status.phase%3DPending&labelSelector=job-name%3D" + job;
        return eventually().until(() -> cluster.get(pods).at("/items/0"), JsonNode::isObject);
    }

    private static void end(JsonNode pod, int exitCode) throws InterruptedException {
        String status =
                "status: {phase: %s, containerStatuses: [{name: main, state: {terminated: {exitCode: %d}}}]}"
                        .formatted(exitCode == 0 ? "Succeeded" : "Failed", exitCode);
        var patch =
                call(
                                "PATCH",
                                SHOP + "pods/" + pod.at("/metadata/name").asString() + "/status",
                                status)
                        .withHeader("content-type", "application/merge-patch+json");
        assertEquals(200, cluster.client().call(patch).status());
    }

    private static void awaitPhase(String phase) {
        eventually()
                .until(
                        () -> cluster.status("shop"),
                        one -> one.path("phase").asString().equals(phase));
    }

    private static String secret(String key) throws InterruptedException {
        return new String(
                cluster.get(SHOP + "secrets/login").path("data").path(key).binaryValue(), UTF_8);
    }
}
