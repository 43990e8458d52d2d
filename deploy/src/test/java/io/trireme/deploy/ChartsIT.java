package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.FIRST;
import static io.trireme.deploy.TestCluster.LIMIT;
import static io.trireme.deploy.TestCluster.assertContains;
import static io.trireme.deploy.TestCluster.call;
import static io.trireme.deploy.TestCluster.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.AdminClient;
import io.trireme.deploy.helm.Helm;
import io.trireme.node.linux.Commands;
import io.trireme.operations.addons.AddonRoutes;
import io.trireme.operations.addons.Change;
import io.trireme.operations.addons.ManifestFiles;
import io.trireme.store.Bytes;
import io.trireme.store.Transaction;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** {@code addon add --chart} with the real helm. There are no nodes, so the tests end the pods. */
@Tag("helm")
final class ChartsIT {
    private static final String CHART = "--chart=src/test/resources/charts/shop";
    private static final String SHOP = "/api/v1/namespaces/shop/";
    private static final String SETTINGS = SHOP + "configmaps/settings";
    private static final String CARTS =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/carts.example.com";
    private static final String NOTES = "src/test/resources/charts/notes";

    @TempDir private static Path directory;
    @AutoClose private static TestCluster cluster;
    private static AddonCommands addons;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.started(directory.resolve("cluster"), 1);
        load(Path.of("src/test/resources/released/0.4.0/charts.txt"));
        addons = AddonCommands.onceAllowed(cluster.start());
        eventually().until(() -> cluster.exists(maps("stored") + "notes"));
    }

    @Test
    @Tag("programs")
    void chartIsInstalledUpgradedAndRemovedWithoutLosingData() throws Exception {
        repeatsTheInstallHooksAfterAFailure();
        String password = secret("password");

        assertContains(
                "secret/login, from shop/templates/objects.yaml: password, url",
                addons.run(78, "add", CHART, "--set=tag=two", "--yes"));
        upgradesWithAPinnedPassword(password);
        assertEquals("db://" + password + "@two", secret("url"));
        assertTrue(cluster.exists(SHOP + "secrets/only-in-one"));
        assertContains("pass them again", addons.run(78, "add", CHART, "--yes"));

        assertContains("--hooks runs it", addons.run(0, "remove", "shop", "--dry-run"));
        var removal = inBackground(0, "remove", "shop", "--hooks", "--yes");
        JsonNode erase = awaitPod("erase");
        assertTrue(cluster.exists(SETTINGS));
        end(erase, 0);
        assertContains("is removed", removal.get());
        assertFalse(cluster.exists(SETTINGS) || helm("list", "-n=shop").contains("shop"));
        assertEquals(password, secret("password"));
        assertTrue(cluster.exists(CARTS) && cluster.exists(SHOP + "secrets/only-in-one"));
    }

    private void repeatsTheInstallHooksAfterAFailure() throws Exception {
        String[] install = {"add", CHART, "--version=1.0.0", "-n=shop", "--yes"};
        var failing = inBackground(1, install);
        JsonNode migrate = awaitPod("migrate");
        assertContains("another change of shop is in progress", addons.run(78, install));
        end(migrate, 3);
        assertContains("pre-install", failing.get());
        awaitPhase("shop", "FAILED");
        assertFalse(cluster.exists(SETTINGS));

        var repeated = inBackground(0, install);
        end(awaitPod("migrate"), 0);
        end(awaitPod("seed"), 0);
        assertContains("is healthy", repeated.get());
        assertEquals(
                "{'lookup':'Active','ownKind':'true','removedApi':'false','tag':'one'}",
                cluster.get(SETTINGS).path("data").toString().replace('"', '\''));
        assertContains("shop-1.0.0", helm("list", "-n=shop"));
    }

    private void upgradesWithAPinnedPassword(String password) throws Exception {
        Path chart = directory.resolve("shop");
        try (var files = Files.walk(Path.of("src/test/resources/charts/shop"))) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve(file.subpath(4, file.getNameCount())));
            }
        }
        Path definition = chart.resolve("crds/carts.yaml");
        Files.writeString(
                definition,
                Files.readString(definition)
                        .replace("plural: carts", "plural: carts, shortNames: [crt]"));
        Path values =
                Files.writeString(
                        directory.resolve("a,b.yaml"),
                        "tag: two\r\npassword: '" + password + "'",
                        UTF_16);

        var upgrade = inBackground(0, "add", "--chart=" + chart, "-f=" + values, "--yes");
        end(awaitPod("migrate"), 0);
        assertContains("it may hold a password", upgrade.get());
        assertEquals("crt", cluster.get(CARTS).at("/spec/names/shortNames/0").asString());
    }

    @Test
    @Tag("programs")
    void changeBesideAGeneratedValueIsRejectedOrApplied() throws Exception {
        addNotes(0, "beside", "--set=host=old");

        assertContains("--regenerate", addNotes(78, "beside", "--set=host=new"));
        assertContains("@old", url("beside"));
        addNotes(0, "beside", "--set=host=new", "--regenerate=configmap/notes");
        assertContains("@new", url("beside"));

        assertTrue(cluster.send("DELETE", maps("beside") + "notes", "").success());
        awaitPhase("beside", "FAILED");
    }

    @Test
    @Tag("programs")
    void takeoverOfAReleaseRemovesFieldsAndKeepsClaimsUntilAsked() throws Exception {
        helm("install", "taken", NOTES, "-n=taken", "--create-namespace", "--set=password=a");
        assertContains("pass them again", addNotes(78, "taken"));

        addNotes(0, "taken", "--set=password=a", "--set=debug=false", "--set=claim=false");
        assertFalse(deployment("taken").path("spec").toString().contains("SKIP_LOGIN"));
        assertFalse(claim("taken").path("metadata").has("deletionTimestamp"));

        assertContains("persistentvolumeclaim taken/notes was kept", addons.run(0, "list"));
        assertContains(
                "it belongs to the add-on taken",
                addons.run(
                        1,
                        "add",
                        "--chart=" + NOTES,
                        "--name=second",
                        "-n=taken",
                        "--set=password=a",
                        "--yes"));

        addons.run(0, "remove", "taken", "--delete-data", "--yes");
        assertFalse(cluster.exists("/api/v1/namespaces/taken/persistentvolumeclaims/notes"));
        assertTrue(cluster.exists(maps("taken") + "pre-delete"));
    }

    @Test
    @Tag("programs")
    void deleteDataDoesNotReachALaterRevisionOfTheUsersOwnHelm() throws Exception {
        addNotes(0, "own", "--set=password=a", "--delete-data");
        var keep =
                call(
                        "PATCH",
                        "/api/v1/namespaces/own/persistentvolumeclaims/notes",
                        "metadata: {annotations: {helm.sh/resource-policy: keep}}");
        assertEquals(200, cluster.client().call(keep).status());

        helm("upgrade", "own", NOTES, "-n=own", "--set=password=a,claim=false");

        eventually().until(() -> addons.run(0, "list").contains("own: Helm's revision is not"));
        assertFalse(claim("own").path("metadata").has("deletionTimestamp"));
    }

    @Test
    void secretThatBecomesAHookSurvivesTheUpgrade() throws Exception {
        addNotes(0, "hooked", "--set=password=a", "--set=login.password=b");

        addNotes(
                0,
                "hooked",
                "--set=password=a",
                "--set=login.password=b",
                "--set=login.hook=pre-upgrade");

        assertTrue(cluster.exists("/api/v1/namespaces/hooked/secrets/login"));
    }

    @Test
    @Tag("programs")
    void unknownFieldIsAcceptedWhereHelmAcceptsIt() throws Exception {
        var install =
                new ArrayList<>(
                        List.of(
                                "install",
                                "lax",
                                NOTES,
                                "-n=lax",
                                "--create-namespace",
                                "--set=password=a,extra.dta=a"));
        if (!isHelm3()) {
            install.add("--server-side=false");
        }
        helm(install.toArray(String[]::new));

        addNotes(0, "lax", "--set=password=a", "--set=extra.dta=a", "--set=host=new");

        assertContains("@new", url("lax"));
    }

    @Test
    void storedChartBecomesHelmsFirstRevision() throws Exception {
        awaitPhase("stored", "HEALTHY");
        JsonNode before = deployment("stored");
        JsonNode claim = claim("stored");
        assertContains("pass them again", addNotes(78, "stored"));

        addNotes(0, "stored", "--set=password=first");
        assertEquals(before.at("/metadata/uid"), deployment("stored").at("/metadata/uid"));
        assertEquals(before.path("spec"), deployment("stored").path("spec"));
        assertFalse(deployment("stored").toString().contains("trireme"));
        assertFalse(cluster.exists(maps("stored") + "pre-install"));
        assertTrue(cluster.exists(maps("stored") + "pre-upgrade"));
        assertContains("Handed over", helm("history", "stored", "-n=stored"));

        addNotes(0, "stored", "--set=password=first", "--set=debug=false");
        assertFalse(deployment("stored").path("spec").toString().contains("SKIP_LOGIN"));

        assertContains(
                "keep configmap stored/pre-upgrade",
                addons.run(0, "remove", "stored", "--yes").replaceAll(" +", " "));
        assertFalse(
                cluster.exists(maps("stored") + "notes")
                        || cluster.exists(maps("stored") + "pre-delete"));
        assertEquals(claim.at("/metadata/uid"), claim("stored").at("/metadata/uid"));
        assertFalse(claim("stored").path("metadata").has("deletionTimestamp"));
    }

    @Test
    void storedChartWaitsForItsUnfinishedHookAndKeepsItsDeleteHook() throws Exception {
        awaitPhase("halted", "FAILED");
        assertFalse(cluster.exists(maps("halted") + "notes"));
        assertContains("the chart halted has unfinished hooks", upgradeCheck());

        addons.run(0, "remove", "halted", "--hooks", "--yes");

        assertTrue(cluster.exists(maps("halted") + "pre-delete"));
    }

    /** The requests of a command that looked for the CRD before another program created it. */
    @Test
    void definitionThatAnotherProgramHasJustInstalledIsSkipped() throws Exception {
        String definition =
                Files.readString(Path.of("src/test/resources/charts/shop/crds/carts.yaml"))
                        .replace("example.com", "example.org");
        String manifests =
                ManifestFiles.read(new ByteArrayInputStream(definition.getBytes(UTF_8)))
                        .pack("late");
        var change =
                Change.add("late", "chart late 1", manifests, false)
                        .with(Change.HELM_NAMESPACE, "late");
        String path = CARTS.replace("example.com", "example.org");
        cluster.create(path.replace("carts.example.org", ""), definition);

        byte[] plan = cluster.client().send(AdminClient.jsonPost(AddonRoutes.PLAN, change));
        var submission = new Change.Submission(change, "", UUID.randomUUID().toString());
        cluster.client().send(AdminClient.jsonPost(AddonRoutes.ADDONS, submission));

        assertEquals("skip", Json.parse(plan).at("/steps/0/action").asString());
        eventually().until(() -> addons.run(0, "list").contains("late: Helm has not finished"));
        assertFalse(cluster.get(path).toString().contains("trireme.io/addon"));
    }

    @Test
    void badInputNamesItsCauseAndChangesNothing() throws Exception {
        Path tab = Files.writeString(directory.resolve("tab.yaml"), "extra:\n\ta: b\n");
        Path empty = Files.writeString(directory.resolve("empty.yaml"), "");

        assertRejected(78, "a tag is required", "--set=tag=");
        if (!isHelm3()) {
            assertRejected(1, ".dta", "--set=extra.dta=a");
        }
        assertRejected(78, "has version 1.0.0, not 2", "--version=2");
        assertRejected(78, "tab.yaml: line 2", "-f=" + tab);
        assertRejected(
                78, "--regenerate secret/logn: the chart has no", "--regenerate=secret/logn");
        assertRejected(78, "are empty", "-f=" + empty);
        assertRejected(2, "either FILE|DIR or --chart", "a.yaml");
        assertContains(
                "need Helm 3.17",
                assertThrows(ConfigException.class, () -> Helm.open(directory + "/helm"))
                        .getMessage());

        assertFalse(
                cluster.exists("/api/v1/namespaces/bad") || addons.run(0, "list").contains("bad"));
    }

    private static void assertRejected(int exitCode, String cause, String argument) {
        assertContains(
                cause,
                addons.run(exitCode, "add", CHART, "--name=bad", "-n=bad", "--yes", argument));
    }

    private static String addNotes(int exitCode, String name, String... arguments) {
        var all =
                new ArrayList<>(
                        List.of(
                                "add",
                                "--chart=" + NOTES,
                                "--name=" + name,
                                "-n=" + name,
                                "--yes"));
        all.addAll(List.of(arguments));
        return addons.run(exitCode, all.toArray(String[]::new));
    }

    private static Future<String> inBackground(int exitCode, String... arguments) {
        var command = new FutureTask<>(() -> addons.run(exitCode, arguments));
        Thread.ofVirtual().name("command").start(command);
        return command;
    }

    private static boolean isHelm3() throws InterruptedException {
        return helm("version", "--short").startsWith("v3");
    }

    private static String maps(String namespace) {
        return "/api/v1/namespaces/" + namespace + "/configmaps/";
    }

    private static String url(String namespace) throws InterruptedException {
        return cluster.get(maps(namespace) + "notes").at("/data/url").asString();
    }

    private static JsonNode deployment(String namespace) throws InterruptedException {
        return cluster.get("/apis/apps/v1/namespaces/" + namespace + "/deployments/notes");
    }

    private static JsonNode claim(String namespace) throws InterruptedException {
        return cluster.get("/api/v1/namespaces/" + namespace + "/persistentvolumeclaims/notes");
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
                        status);
        assertEquals(200, cluster.client().call(patch).status());
    }

    private static void awaitPhase(String addon, String phase) {
        eventually()
                .until(
                        () -> addons.status(addon),
                        one -> one.path("phase").asString().equals(phase));
    }

    private static String secret(String key) throws InterruptedException {
        return new String(
                cluster.get(SHOP + "secrets/login").path("data").path(key).binaryValue(), UTF_8);
    }

    /** Stops the server, and stores the file's lines of a key and its value. */
    private static void load(Path fixture) throws IOException {
        var store = cluster.openStore(FIRST);
        for (String line : Files.readAllLines(fixture)) {
            String[] entry = line.split(" ", 2);
            var put = Transaction.put(Bytes.utf8(entry[0]), Bytes.utf8(entry[1]));
            eventually().until(() -> store.commit(put).succeeded());
        }
    }

    /** Runs the real helm as the administrator, and returns its output. */
    private static String helm(String... arguments) throws InterruptedException {
        var helm = List.of("helm", "--kubeconfig=" + cluster.kubeconfig());
        var cache = Map.of("KUBECACHEDIR", directory.resolve("cache").toString());
        return new Commands(helm, cache, Integer.MAX_VALUE).run(List.of(arguments), "", LIMIT);
    }

    private static String upgradeCheck() {
        var command = new CommandRun();
        var _ = command.run("upgrade", "check", FIRST, "--dir=" + cluster.files().folder());
        return command.out.toString() + command.err;
    }
}
