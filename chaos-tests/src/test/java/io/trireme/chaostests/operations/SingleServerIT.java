package io.trireme.chaostests.operations;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.pem.ClusterTrust;
import io.trireme.chaostests.cluster.Kubectl;
import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.cluster.SecondLane;
import io.trireme.chaostests.cluster.TriremeScript;
import io.trireme.client.ApiCall;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.common.pem.Pem;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

/** Operations on one server with a hollow node: a CA rotation with an agent, and then upgrades. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SecondLane
final class SingleServerIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String TOKEN_SECRET =
            """
            apiVersion: v1
            kind: Secret
            type: kubernetes.io/service-account-token
            metadata: {name: token, annotations: {kubernetes.io/service-account.name: default}}
            """;

    private static RunningCluster cluster;

    @TempDir private Path directory;

    @BeforeAll
    static void start() throws Exception {
        cluster = RunningCluster.up(1, 1);
    }

    @AfterAll
    static void stop() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void oldCredentialsWorkAndAreListedUntilTheFinishAndFailAfterIt() throws Exception {
        try (var agent = startAgent()) {
            Kubectl admin = cluster.kubectl();
            Kubectl old =
                    Kubectl.of(
                            Files.copy(cluster.kubeconfig(), directory.resolve("old")), directory);
            await().atMost(LIMIT).until(() -> admin.run("get", "serviceaccount/default").success());
            admin.runWithInput(TOKEN_SECRET, "create", "-f", "-").requireSuccess();
            String token = admin.run("create", "token", "default").requireSuccess().out().strip();
            String secretToken =
                    await().atMost(LIMIT).until(() -> secretToken(admin), text -> !text.isEmpty());
            Path certificate = directory.resolve("data/agent/kubelet-client.pem");
            await().atMost(LIMIT).until(() -> Files.exists(certificate) || !agent.alive());
            assertTrue(agent.alive(), () -> agent.lines().toString());
            assertPrints("no CA rotation awaits", rotate("finish"));

            assertPrints("CA rotation: finished", rotate().requireSuccess());

            old.run("get", "nodes").requireSuccess();
            assertEquals(200, status(token));
            assertPrints("rotate-ca finish", cluster.trireme("certificates status"));
            assertPrints("rotate-ca finish", cluster.trireme("status"));
            assertEquals(2, published(admin).size());
            await().atMost(LIMIT)
                    .untilAsserted(() -> {
                        Result report = admin.run("get", "--raw=/trireme/v1/rotation");
                        assertPrints("kubernetes-admin", report);
                        assertPrints("system:serviceaccount:default:default", report);
                    });
            await().atMost(LIMIT)
                    .until(() ->
                            ClusterTrust.isSignedBy(
                                    read(certificate).getFirst(),
                                    read(cluster.admin().ca()).subList(0, 1)));

            Result finish = finishWithOnlyAKubeconfig(token);

            assertPrints("certificate of kubernetes-admin", finish);
            assertFalse(finish.out().contains("hollow-1"), finish::describe);
            assertPrints("You must be logged in", old.run("get", "nodes"));
            assertEquals(401, status(token));
            assertEquals(401, status(secretToken));
            await().atMost(LIMIT).until(() -> status(secretToken(admin)) == 200);
            assertEquals(read(cluster.admin().ca()), published(admin));
            assertEquals(
                    "",
                    admin.run(
                                    "get",
                                    "secrets",
                                    "-n",
                                    "kube-system",
                                    "--field-selector=type=bootstrap.kubernetes.io/token",
                                    "-o",
                                    "name")
                            .requireSuccess()
                            .out());
            assertFalse(cluster.trireme("status").out().contains("rotate-ca"));
            cluster.etcdctl("endpoint", "health").requireSuccess();
            String renewed = leaseTime(admin);
            await().atMost(LIMIT)
                    .until(() ->
                            !leaseTime(admin).equals(renewed)
                                    && read(certificate.resolveSibling("ca.crt"))
                                            .equals(read(cluster.admin().ca())));
        }
    }

    /** No quorum is left to record a failure. */
    @Test
    @Order(2)
    void serverGoesBackFromABuildThatDoesNotStartAndKeepsOneThatDoes(@TempDir Path broken)
            throws Exception {
        Path script = TriremeScript.require().script();
        Files.writeString(
                broken.resolve("trireme"),
                """
                #!/bin/sh
                [ "$1" != server ] || { echo "trireme: planted defect"; exit 1; }
                exec '%s' "$@"
                """
                        .formatted(script));
        assertTrue(broken.resolve("trireme").toFile().setExecutable(true));
        Path builds = cluster.folder().resolve("builds");

        var undone =
                cluster.trireme("upgrade apply", "--yes", "--allow-downtime", broken.toString());

        assertEquals(1, undone.exit(), undone::describe);
        assertTrue(
                undone.out().matches("(?s).*undone; the cause.*planted defect.*"),
                undone::describe);
        try (var left = Files.list(builds)) {
            assertEquals(List.of(), left.toList());
        }

        cluster.trireme("upgrade apply", "--yes", "--allow-downtime", script.getParent().toString())
                .requireSuccess();

        String build = builds.resolve("current").toRealPath().toString();
        assertTrue(cluster.process("server-1").info().commandLine().orElseThrow().contains(build));
        cluster.kill("balancer");
        assertTrue(cluster.trireme("up").requireSuccess().err().contains(build));
        assertTrue(cluster.process("balancer").info().commandLine().orElseThrow().contains(build));
    }

    /** The command does not revoke the credentials with which it runs. */
    private Result finishWithOnlyAKubeconfig(String oldToken) throws Exception {
        Path old = directory.resolve("old");
        Path renewed = directory.resolve("renewed");
        Path account =
                Files.writeString(
                        directory.resolve("account"),
                        Files.readString(old)
                                .replaceFirst(
                                        "client-certificate-data:.*\\s+client-key-data:.*",
                                        "token: " + oldToken));
        cluster.kubectl()
                .run(
                        "create",
                        "clusterrolebinding",
                        "account",
                        "--clusterrole=cluster-admin",
                        "--serviceaccount=default:default")
                .requireSuccess();
        String finish = "rotate-ca finish --yes --allow-downtime";

        assertPrints("revokes your kubeconfig's certificate", certificates(old, finish));
        assertPrints("revokes your service account token", certificates(account, finish));
        assertPrints("lacks the current CA", certificates(old, "rotate-ca --yes"));
        certificates(old, "renew-kubeconfig " + renewed).requireSuccess();
        Result result = certificates(renewed, finish).requireSuccess();

        Kubectl.of(renewed, directory).run("get", "nodes").requireSuccess();
        return result;
    }

    private static Result certificates(Path kubeconfig, String line) throws Exception {
        return TriremeScript.require()
                .run(("certificates " + line + " --kubeconfig=" + kubeconfig).split(" "));
    }

    /** Without its parts, an agent needs no privileges and still keeps its certificate. */
    private RunningCommand startAgent() throws Exception {
        JsonNode token =
                JsonMapper.shared()
                        .readTree(
                                cluster.trireme("token create", "--output=json")
                                        .requireSuccess()
                                        .out());
        return TriremeScript.require()
                .start(
                        "agent",
                        "--server=" + cluster.balancer(),
                        "--token=" + token.path("bootstrapToken").asString(),
                        "--ca-hash=" + token.path("caHash").asString(),
                        "--data-dir=" + directory.resolve("data"),
                        "--node-name=agent",
                        "--node-ip=127.0.0.1",
                        "--disable=kubelet,network,network-policy,proxy,load-balancer,dns,peer-liveness");
    }

    private static Result rotate(String... options) throws Exception {
        long start = System.nanoTime();
        Result result = cluster.trireme("certificates rotate-ca --yes", options);
        System.out.printf(
                "%s%safter %d s%n",
                result.out(),
                result.err(),
                Duration.ofNanos(System.nanoTime() - start).toSeconds());
        return result;
    }

    private static List<X509Certificate> read(Path file) throws IOException {
        return Pem.certificates(Files.readAllBytes(file));
    }

    private static List<X509Certificate> published(Kubectl admin) throws Exception {
        return Pem.certificates(
                get(admin, "configmap/kube-root-ca.crt", "{.data.ca\\.crt}").getBytes(UTF_8));
    }

    private static String secretToken(Kubectl admin) throws Exception {
        return new String(
                Base64.getDecoder().decode(get(admin, "secret/token", "{.data.token}")), UTF_8);
    }

    private static String leaseTime(Kubectl admin) throws Exception {
        return get(admin.inNamespace("kube-node-lease"), "lease/hollow-1", "{.spec.renewTime}");
    }

    private static String get(Kubectl kubectl, String object, String path) throws Exception {
        return kubectl.run("get", object, "-o", "jsonpath=" + path).requireSuccess().out().strip();
    }

    private static int status(String token) throws Exception {
        var tls = TlsContexts.trusting(Files.readAllBytes(cluster.admin().ca()));
        try (var transport =
                new HttpTransport(HttpTransportConfig.of(List.of(cluster.balancer()), tls))) {
            return transport
                    .call(ApiCall.get("/api").withHeader("authorization", "Bearer " + token))
                    .status();
        }
    }

    private static void assertPrints(String text, Result result) {
        assertTrue((result.out() + result.err()).contains(text), result::describe);
    }
}
