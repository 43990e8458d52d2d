package io.trireme.chaostests.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.cluster.SharedCluster;
import io.trireme.chaostests.cluster.TriremeScript;
import io.trireme.chaostests.console.Browser.Window;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The console in Chromium, opened on servers and through {@code trireme console}. */
@ExtendWith(SharedCluster.class)
final class ConsoleIT {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Path SCREENSHOTS = Path.of("target/console");
    private static final String RAFT_LEADER = "#servers tr:has(.leader) .server";
    private static final String MARKUP = "<img src=x onerror=alert(1)><b id=injected>\"'&amp;";

    /** A user who may read the status, but not the nodes. */
    private static final String VIEWER =
            """
            {"apiVersion": "v1", "kind": "List", "items": [
              {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": "console"}},
              {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "metadata": {"name": "console"},
               "rules": [{"verbs": ["get"], "nonResourceURLs": ["/trireme/v1/cluster", "/trireme/v1/events"]}]},
              {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRoleBinding", "metadata": {"name": "console"},
               "roleRef": {"kind": "ClusterRole", "name": "console"},
               "subjects": [{"kind": "ServiceAccount", "namespace": "default", "name": "console"}]}]}
            """;

    /** A user with the role that the manual names, and a node that no agent runs. */
    private static final String COLLEAGUE =
            """
            {"apiVersion": "v1", "kind": "List", "items": [
              {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": "colleague"}},
              {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "silent"}},
              {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "rota"}},
              {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRoleBinding", "metadata": {"name": "colleague"},
               "roleRef": {"kind": "ClusterRole", "name": "trireme:console"},
               "subjects": [{"kind": "ServiceAccount", "namespace": "default", "name": "colleague"}]}]}
            """;

    /** Appends markup to every text that the page receives, but not to what it sends back. */
    private static final String INJECT =
            """
            const [markup, parse] = [arguments[0], JSON.parse];
            const kept = ['resourceVersion', 'time', 'since', 'type', '0'];
            JSON.parse = (text) => parse(text, function (key, value) {
              const column = key === 'name' && 'format' in this;
              return typeof value !== 'string' || column || kept.includes(key) ? value : value + markup;
            });
            """;

    private final RunningCluster cluster;
    @TempDir private Path directory;

    ConsoleIT(RunningCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    @Tag("chaos")
    void thePageFollowsTheLossOfTheLeaderAndOfTheQuorum() throws Exception {
        String leader = cluster.awaitStatus(ClusterState::whole, LIMIT).raftLeader().orElseThrow();
        var others = cluster.servers().stream().filter(one -> !one.equals(leader)).toList();
        try (var command = startConsole(leader);
                var browser = Browser.open(directory)) {
            String token = tokenOf("console", VIEWER);
            var direct = browser.open(pageOf(others.getFirst()));
            direct.type("#token", "wrong" + Browser.ENTER);
            direct.awaitText("[role=alert]", "wrong or has expired");
            direct.type("#token", token + Browser.ENTER);
            var orphan = browser.open(pageOf(leader));
            orphan.type("#token", token + Browser.ENTER);
            var proxied = browser.open(URI.create(printed(command, "Console:")));
            restoreRaftLeader(leader);
            for (var window : List.of(direct, orphan, proxied)) {
                window.awaitText(RAFT_LEADER, leader);
                window.awaitText("#maintenance", "Yes, any one");
                window.run("window.neverReloaded = true");
            }
            direct.awaitText("#nodes", "You need the right to list and watch nodes");
            proxied.awaitText("#nodes", "Ready");
            allowNodes();

            try {
                cluster.kill(leader);
                assertSuccessorIsShown(leader, direct, proxied);
                assertLastStateIsMarked(orphan, others);

                cluster.kill(others.getLast());
                for (var window : List.of(direct, proxied)) {
                    window.awaitText("#health", "Unavailable");
                    window.awaitText("#leaders header", "As of");
                }
                proxied.screenshot(SCREENSHOTS.resolve("no-quorum.png"));
                assertRunbookOpens(browser, direct, "no-quorum");
            } finally {
                cluster.restart();
            }

            for (var window : List.of(direct, orphan, proxied)) {
                window.awaitText("#maintenance", "Yes, any one");
                assertTrue(window.run("return window.neverReloaded === true").asBoolean());
            }
            String urls = "return [location.href, ...performance.getEntries().map(e => e.name)]";
            assertFalse(direct.run(urls).toString().contains(token));

            assertEquals(List.of(), browser.errors());
        }
    }

    @Test
    void overviewAndHistoryShowMarkupAsText() throws Exception {
        var kubectl = cluster.kubectl().inNamespace("default");
        kubectl.run("create", "configmap", "menu", "--from-literal=soup=leek").requireSuccess();
        kubectl.run("annotate", "configmap", "menu", "note=<b id=injected>").requireSuccess();
        kubectl.run("delete", "configmap", "menu").requireSuccess();
        try (var command = startConsole(cluster.servers().getFirst());
                var browser = Browser.open(directory)) {
            var window = browser.open(URI.create(printed(command, "Console:")));
            window.awaitText("#maintenance", "Yes, any one");
            window.awaitText(RAFT_LEADER, "server-");
            assertMarkupStaysText(window);

            window.reload();
            window.awaitText(".banner", "History");

            window.type("button[name=history]", Browser.ENTER);
            window.type("input[name=namespace]", "default");
            window.type("input[name=kind]", "cm" + Browser.ENTER);
            window.awaitText("#changes tbody tr:first-child", "menu");
            window.type("#changes tbody button", Browser.ENTER);

            window.awaitText("#versions", "trireme undelete configmaps menu -n default");
            window.awaitText("#versions", "Changed by kubernetes-admin with kubectl-annotate");
            window.awaitText("#versions .added", "note: <b id=injected>");
            window.screenshot(SCREENSHOTS.resolve("history.png"));
            assertEquals(List.of(), browser.errors());
        }
    }

    @Test
    void theDocumentedRoleOpensEveryViewOnAPhone() throws Exception {
        var kubectl = cluster.kubectl().inNamespace("default");
        String token = tokenOf("colleague", COLLEAGUE);
        try (var browser = Browser.open(directory)) {
            var window = browser.open(pageOf(cluster.servers().getFirst()));
            window.emulatePhone();
            window.type("#token", token + Browser.ENTER);
            window.awaitText("#nodes tbody", "silent");

            window.type("#nodes button[value=silent]", Browser.ENTER);
            window.awaitText(".loss", "silent is not ready");
            assertEquals(375, window.run("return document.documentElement.scrollWidth").asInt());
            kubectl.run("delete", "node", "silent").requireSuccess();
            window.awaitText("#nodes", "silent: the node was deleted");

            window.type("button[name=history]", Browser.ENTER);
            window.type("input[name=kind]", "cm" + Browser.ENTER);
            window.reload();
            window.awaitText("#changes", "rota");
            assertEquals("cm", window.run("return document.forms[0].kind.value").asString());
            assertEquals(List.of(), browser.errors());
        } finally {
            kubectl.run("delete", "node", "silent", "--ignore-not-found").requireSuccess();
        }
    }

    /** On a busy machine, the start of Chromium can cause an election. */
    private void restoreRaftLeader(String leader) throws IOException, InterruptedException {
        var state = cluster.awaitStatus(ClusterState::whole, LIMIT);
        if (!state.raftLeader().orElseThrow().equals(leader)) {
            cluster.trireme("store move-leader", leader, "--timeout=1m").requireSuccess();
        }
    }

    private static void assertSuccessorIsShown(String killed, Window direct, Window proxied)
            throws IOException, InterruptedException {
        for (var window : List.of(direct, proxied)) {
            window.awaitText("#health", "Degraded");
            window.awaitText(".problem", killed + ": ");
            window.awaitText(RAFT_LEADER, "server-");
            assertNotEquals(killed, window.text(RAFT_LEADER));
            window.awaitText("#maintenance", "No Bring back " + killed + " first");
            window.awaitText("#timeline .events", "Election");
        }
        proxied.screenshot(SCREENSHOTS.resolve("leader-lost.png"));
    }

    private static void assertRunbookOpens(Browser browser, Window console, String id)
            throws IOException, InterruptedException {
        String link = ".problem a[href$='#" + id + "']";
        console.awaitText(link, "Runbook");
        String url =
                console.run("return document.querySelector(arguments[0]).href", link).asString();
        var runbook = browser.open(URI.create(url));
        runbook.awaitText(":target", id);
        runbook.awaitText(":target + p + ul", "Fix:");
        runbook.screenshot(SCREENSHOTS.resolve("runbook.png"));
    }

    private void assertLastStateIsMarked(Window orphan, List<String> others)
            throws IOException, InterruptedException {
        orphan.awaitText("#health", "Connection lost");
        orphan.awaitText("#maintenance", "Unknown");
        orphan.awaitText("#servers header", "As of");
        var links = orphan.run("return [...document.links].map(link => link.href).join(' ')");
        assertEquals(pageOf(others.getFirst()) + " " + pageOf(others.getLast()), links.asString());
        orphan.screenshot(SCREENSHOTS.resolve("connection-lost.png"));
    }

    private static void assertMarkupStaysText(Window window)
            throws IOException, InterruptedException {
        window.run(INJECT, MARKUP);
        // Restarts the watches of events and nodes.
        window.run("document.dispatchEvent(new Event('visibilitychange'))");
        for (String panel : List.of("#servers", "#leaders", "#level", ".events", "#nodes")) {
            window.awaitText(panel, MARKUP);
        }
        // Nodes that other tests have created have no version.
        window.type("#node-filter", "v1.");
        window.type("#nodes tbody button", Browser.ENTER);
        window.awaitText("#nodes .details", "kubernetes.io/os=linux" + MARKUP);
        assertEquals(
                0,
                window.run("return document.querySelectorAll('main img, #injected').length")
                        .asInt());
    }

    private URI pageOf(String server) throws IOException {
        return cluster.apiAddress(server).resolve("/trireme/console/");
    }

    private String tokenOf(String account, String manifest)
            throws IOException, InterruptedException {
        var kubectl = cluster.kubectl().inNamespace("default");
        kubectl.runWithInput(manifest, "apply", "-f", "-").requireSuccess();
        String path = "/api/v1/namespaces/default/serviceaccounts/" + account + "/token";
        return kubectl.runWithInput("{\"spec\": {}}", "create", "--raw", path, "-f", "-")
                .requireSuccess()
                .out()
                .replaceFirst("(?s).*\"token\": *\"([^\"]+)\".*", "$1");
    }

    private void allowNodes() throws IOException, InterruptedException {
        String patch =
                """
                [{"op": "add", "path": "/rules/-", "value": {"verbs": ["list", "watch"], "apiGroups": [""], "resources": ["nodes"]}}]
                """;
        cluster.kubectl()
                .run("patch", "clusterrole", "console", "--type=json", "-p", patch)
                .requireSuccess();
    }

    /** Starts {@code trireme console} with a kubeconfig that names only one server. */
    private RunningCommand startConsole(String server) throws IOException {
        Path kubeconfig = directory.resolve("kubeconfig");
        Files.writeString(
                kubeconfig,
                Files.readString(cluster.kubeconfig())
                        .replace(
                                cluster.balancer().toString(),
                                cluster.apiAddress(server).toString()));
        return RunningCommand.start(
                List.of(TriremeScript.require().script().toString(), "console", "--no-browser"),
                Map.of("KUBECONFIG", kubeconfig.toString()),
                "");
    }

    private static String printed(RunningCommand command, String label)
            throws InterruptedException {
        var line = command.awaitLine(one -> one.startsWith(label), LIMIT);
        if (line.isEmpty()) {
            throw new AssertionError(command.await(Duration.ofSeconds(1)).describe());
        }
        return line.get().substring(label.length()).strip();
    }
}
