package io.trireme.deploy;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.users.CertificateId;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.deploy.command.CertificateKubeconfig;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** A colleague's mistakes are found and undone, and the colleague is shut out, on a real server. */
final class RevertAndRevokeIT {
    private static final String SHOP = "/api/v1/namespaces/shop";
    private static final String WEB = "/apis/apps/v1/namespaces/shop/deployments/web";
    private static final String BINDINGS = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings";

    @TempDir private static Path directory;
    @AutoClose private static TestCluster cluster;

    @BeforeAll
    static void open() throws Exception {
        cluster = TestCluster.started(directory, 1, "--archive-retention=1h").withProcessFiles();
        cluster.create("/api/v1/namespaces", "{metadata: {name: shop}}");
        eventually(() -> cluster.send("GET", "/trireme/v1/history", "").success());
    }

    @Test
    void usersChangesAreShownWithTheUserAndUndone() throws Exception {
        cluster.create(
                "/apis/apps/v1/namespaces/shop/deployments",
                "{metadata: {name: web}, spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: good}]}}}}");
        cluster.create(SHOP + "/secrets", "{metadata: {name: login}, data: {k: b2xk}}");
        cluster.create(SHOP + "/configmaps", "{metadata: {name: lost}, data: {k: v}}");
        cluster.create(SHOP + "/configmaps", "{metadata: {name: shared}, data: {k: '1'}}");
        try (var ann = transport(kubeconfig("ann", "--group=system:masters"))) {
            require(
                    ann,
                    "PATCH",
                    WEB,
                    "{spec: {template: {spec: {containers: [{name: c, image: bad}]}}}}");
            require(ann, "PATCH", SHOP + "/secrets/login", "{data: {k: bmV3}}");
            require(ann, "DELETE", SHOP + "/configmaps/lost", "");
            require(ann, "PATCH", SHOP + "/configmaps/shared", "{data: {k: '2'}}");
            require(ann, "POST", "/api/v1/namespaces", "{metadata: {name: new}}");
            new ApiClient(ann)
                    .impersonating("system:serviceaccount:kube-system:root-ca-cert-publisher")
                    .send(
                            TestCluster.call(
                                    "POST", SHOP + "/configmaps", "{metadata: {name: disguised}}"));
        }
        cluster.require("PATCH", SHOP + "/configmaps/shared", "{data: {k: '3'}}");

        String listed = trireme(0, "history", "--user=ann", "--since=10m", "-n", "shop");
        assertTrue(
                listed.matches(
                        "(?s).*changed +deployments.apps +shop +web +ann\n.*deleted +configmaps +shop +lost +ann\n.*publisher, impersonated by ann\n"),
                listed);
        assertFalse(listed.contains("kubernetes-admin"), listed);
        assertTrue(
                trireme(0, "history", "--user=ann", "--until=10m").contains("Nothing was found"));
        assertTrue(
                trireme(0, "revert", "--user=ann", "--since=10m", "--dry-run")
                        .matches("(?s).*\n  \\+[ -]*image: good\n.*"));

        String refused = trireme(1, "revert", "--user=ann", "--since=10m", "--yes");

        assertTrue(
                refused.contains("kubernetes-admin has changed it since")
                        && refused.contains("needs --delete-data")
                        && !refused.contains("b2xk"),
                refused);
        assertEquals(
                "good", cluster.get(WEB).at("/spec/template/spec/containers/0/image").asString());
        assertEquals("b2xk", cluster.get(SHOP + "/secrets/login").at("/data/k").asString());
        assertEquals("v", cluster.get(SHOP + "/configmaps/lost").at("/data/k").asString());
        assertEquals("3", cluster.get(SHOP + "/configmaps/shared").at("/data/k").asString());
        assertEquals(404, cluster.send("GET", SHOP + "/configmaps/disguised", "").status());
        assertEquals(
                "Active", cluster.get("/api/v1/namespaces/new").at("/status/phase").asString());
        trireme(0, "revert", "namespaces", "--user=ann", "--since=10m", "--yes", "--delete-data");
        eventually(() -> cluster.send("GET", "/api/v1/namespaces/new", "").status() == 404);
        assertTrue(
                trireme(0, "revert", "deploy", "--user=ann", "--since=10m")
                        .contains("Nothing to do."));
    }

    @Test
    void oneObjectReturnsToItsPreviousOrAChosenVersion() throws Exception {
        String secret = SHOP + "/secrets/one";
        String first =
                cluster.create(SHOP + "/secrets", "{metadata: {name: one}, data: {k: MQ==}}")
                        .at("/metadata/resourceVersion")
                        .asString();
        cluster.require("PATCH", secret, "{data: {k: Mg==}}");
        cluster.require("PATCH", secret, "{data: {k: Mw==, extra: Mw==}}");

        trireme(0, "revert", "secret", "one", "-n", "shop", "--yes");
        assertEquals("{\"k\":\"Mg==\"}", cluster.get(secret).path("data").toString());
        trireme(0, "revert", "secret/one", "-n", "shop", "--revision", first, "--yes");
        assertEquals("{\"k\":\"MQ==\"}", cluster.get(secret).path("data").toString());

        assertTrue(
                trireme(0, "history", "secret/one", "-n", "shop", "--revision", first)
                        .contains("k: (hidden)"));
        assertTrue(
                trireme(
                                0,
                                "history",
                                "secret/one",
                                "-n",
                                "shop",
                                "--revision",
                                first,
                                "--show-secrets")
                        .contains("k: MQ=="));
        trireme(2, "revert", "secret");
        trireme(2, "revert", "--user=ann");
    }

    @Test
    void revokedUserIsShutOutAcrossARestartUntilANewCertificateIsIssued() throws Exception {
        Path old = kubeconfig("bob", "--group=system:masters", "--namespace=shop");
        assertTrue(Files.readString(old).contains("namespace: \"shop\""));
        assertTrue(trireme(0, "certificates", "list").matches("(?s).*\nbob .* system:masters\n.*"));
        var own = new CommandRun();
        assertNotEquals(
                0, own.run("certificates", "revoke", "--user=bob", "--yes", "--kubeconfig=" + old));
        assertTrue(own.err.toString().contains("lock yourself out"), own.err::toString);
        try (var bob = transport(old);
                ApiStream watch = bob.stream(ApiCall.get(SHOP + "/services?watch=true"))) {
            trireme(0, "certificates", "revoke", "--user=bob", "--yes");

            assertThrows(ApiUnreachableException.class, watch::nextLine);
            assertEquals(401, bob.call(ApiCall.get(SHOP)).status());
        }
        assertFalse(kubeletAllows("bob", Instant.now().minusSeconds(3600)));
        assertTrue(kubeletAllows("bob", Instant.now().plusSeconds(3600)));

        cluster.open(cluster.names().getFirst());
        cluster.awaitReady();
        eventually(() -> cluster.send("GET", "/trireme/v1/history", "").success());
        try (var before = transport(old);
                var after = transport(kubeconfig("bob", "--group=system:masters"))) {
            eventually(() -> after.call(ApiCall.get(SHOP)).success());
            assertEquals(401, before.call(ApiCall.get(SHOP)).status());
        }
        for (String name : List.of("kubernetes-admin", "system:node:a")) {
            assertTrue(
                    trireme(1, "certificates", "revoke", "--yes", "--user", name)
                            .contains("the cluster itself uses"));
        }
    }

    @Test
    void watchEndsWhenItsUserLosesTheRightToIt() throws Exception {
        cluster.create(
                BINDINGS,
                "{metadata: {name: cy}, roleRef: {kind: ClusterRole, name: cluster-admin}, subjects: [{kind: User, name: cy}]}");
        try (var cy = transport(kubeconfig("cy"))) {
            eventually(() -> cy.call(ApiCall.get(SHOP)).success());
            try (ApiStream watch = cy.stream(ApiCall.get(SHOP + "/limitranges?watch=true"))) {
                cluster.create(
                        BINDINGS,
                        "{metadata: {name: other}, roleRef: {kind: ClusterRole, name: view}}");
                cluster.create(SHOP + "/limitranges", "{metadata: {name: seen}}");
                assertTrue(watch.nextLine().isPresent());

                cluster.require("DELETE", BINDINGS + "/cy", "");

                assertThrows(ApiUnreachableException.class, watch::nextLine);
            }
        }
    }

    /** Asks as a kubelet does, about a certificate that was never recorded. */
    private static boolean kubeletAllows(String user, Instant notBefore)
            throws InterruptedException {
        return cluster.create(
                        "/apis/authorization.k8s.io/v1/subjectaccessreviews",
                        "{spec: {user: %s, groups: ['system:masters'], extra: {%s: ['%s']}, resourceAttributes: {verb: get, resource: nodes, subresource: proxy}}}"
                                .formatted(
                                        user,
                                        CertificateId.EXTRA,
                                        new CertificateId("1f", notBefore).text()))
                .at("/status/allowed")
                .asBoolean();
    }

    private static Path kubeconfig(String user, String... options) throws IOException {
        var command = new CommandRun();
        var arguments =
                Stream.of(
                        "kubeconfig",
                        "--user=" + user,
                        "--server=" + cluster.address().getAuthority(),
                        "--config=" + cluster.configurationFile(cluster.names().getFirst()));
        assertEquals(
                0,
                command.run(Stream.concat(arguments, Stream.of(options)).toArray(String[]::new)),
                command.err::toString);
        assertEquals("", command.err.toString());
        return Files.writeString(
                Files.createTempFile(directory, user, ".kubeconfig"), command.out.toString());
    }

    private static HttpTransport transport(Path kubeconfig)
            throws IOException, InterruptedException {
        return new HttpTransport(CertificateKubeconfig.read(kubeconfig));
    }

    private static void require(ApiTransport as, String method, String path, String yaml)
            throws InterruptedException {
        new ApiClient(as).send(TestCluster.call(method, path, yaml));
    }

    /**
     * Runs a command as the administrator, which must end with the code, and returns all that it
     * printed.
     */
    private static String trireme(int code, String... arguments) {
        var command = new CommandRun();
        int exit =
                command.run(
                        Stream.concat(
                                        Stream.of(arguments),
                                        Stream.of("--kubeconfig=" + cluster.kubeconfig()))
                                .toArray(String[]::new));
        String printed = command.out.toString() + command.err;
        assertEquals(code, exit, printed);
        return printed;
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(ApiUnreachableException.class)
                .until(condition);
    }
}
