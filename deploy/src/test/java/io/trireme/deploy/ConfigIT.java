package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.assertContains;
import static io.trireme.deploy.TestCluster.eventually;
import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.ServerConfig;
import io.trireme.config.SettingsCopy;
import io.trireme.config.pki.Credential;
import io.trireme.config.pki.Issued;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.operations.settings.SettingsAdoptedException;
import io.trireme.protection.archive.ArchiveSource;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import javax.net.ssl.SSLSocket;

/** {@code trireme config} with three servers in this process, for changes without a restart. */
final class ConfigIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String TOKEN = "t0ken-of-ann";

    private static final String AUTHENTICATION =
            "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\n";

    private static final String AUTHORIZATION =
            """
            apiVersion: apiserver.config.k8s.io/v1
            kind: AuthorizationConfiguration
            authorizers:
            - {type: Node, name: node}
            - {type: RBAC, name: rbac}
            """;

    @TempDir private Path directory;
    @AutoClose private TestCluster cluster;
    private List<String> names;

    @Test
    void settingsReachEveryServerAndOutlastTheQuorum() throws Exception {
        cluster = TestCluster.of(directory, 3);
        names = cluster.names();
        // One path with another content on the last server, as after an edit on one machine.
        Path policy = directory.resolve("policy.yaml");
        Path authentication = Files.writeString(directory.resolve("authn.yaml"), AUTHENTICATION);
        for (String name : names) {
            Path authorization = Files.writeString(authorizationFile(name), AUTHORIZATION);
            Files.writeString(policy, policy(name.equals(names.getLast()) ? "None" : "Metadata"));
            Files.writeString(
                    cluster.configurationFile(name),
                    "audit-policy-file: %s\nauthentication-config: %s\nauthorization-config: %s\n"
                            .formatted(policy, authentication, authorization),
                    StandardOpenOption.APPEND);
            cluster.openFollowingSettings(name);
        }
        cluster.awaitReady();

        reportsDrift();
        plansAPoolOfOneAddress();
        rejectsBadInput();
        setsLive();
        switchesAuthentication();
        unsets();
        reloadsAndSwitchesAuthorization();
        addsACertificateName();
        beginsTheOffSiteArchive();
        serverWithoutACopyTakesTheStores();
        startsWithoutAQuorum();
    }

    /** The webhook is never called: its condition is false, or fails and so denies. */
    private void reloadsAndSwitchesAuthorization() throws Exception {
        String webhook =
                """
                - type: Webhook
                  name: policy
                  webhook:
                    timeout: 1s
                    subjectAccessReviewVersion: v1
                    matchConditionSubjectAccessReviewVersion: v1
                    failurePolicy: Deny
                    connectionInfo: {type: KubeConfigFile, kubeConfigFile: '%s'}
                    matchConditions: [{expression: "request.user == 'eve' && int(request.user) > 0"}]
                """
                        .formatted(cluster.kubeconfig());
        assertFalse(authorizationDiffers());
        Files.writeString(authorizationFile(names.getFirst()), AUTHORIZATION + webhook);
        patiently().until(this::authorizationDiffers);
        for (String name : names) {
            Files.writeString(authorizationFile(name), AUTHORIZATION + webhook);
        }
        patiently().until(() -> !authorizationDiffers());
        patiently().until(this::deniesEve);

        Path other = Files.writeString(directory.resolve("other-authz.yaml"), AUTHORIZATION);
        assertContains(
                "without a restart",
                cluster.run(0, "config", "set", "authorization-config=" + other, "--yes"));
        patiently().until(() -> !deniesEve());
    }

    private void beginsTheOffSiteArchive() throws Exception {
        Path site = Files.createDirectory(directory.resolve("off-site"));

        assertContains(
                "without a restart",
                cluster.run(0, "config", "set", "archive-url=" + site, "--yes"));

        patiently()
                .until(() ->
                        !cluster.get("/trireme/v1/cluster").at("/backup/offSite/last").isNull());
        assertContains(site.toString(), cluster.text("/trireme/v1/backups"));
        assertContains(
                "copy the new keys to the off-site archive",
                cluster.run(0, "certificates", "rotate-ca", "--dry-run"));

        Path other = Files.createDirectory(directory.resolve("other-site"));
        assertContains(
                "without a restart",
                cluster.run(0, "config", "set", "archive-url=" + other, "--yes"));
        patiently()
                .until(() -> !ArchiveSource.stretches(new ArchiveUrl.Directory(other)).isEmpty());

        assertContains(
                "without a restart", cluster.run(0, "config", "unset", "archive-url", "--yes"));
        assertFalse(cluster.text("/trireme/v1/backups").contains(other.toString()));
    }

    private Path authorizationFile(String server) {
        return directory.resolve(server + "-authz.yaml");
    }

    private boolean authorizationDiffers() {
        var diff = new CommandRun();
        var _ = diff.run("config", "diff", "--dir=" + cluster.files().folder());
        return diff.out.toString().contains("authorization-config");
    }

    private boolean deniesEve() throws InterruptedException {
        return cluster.create(
                        "/apis/authorization.k8s.io/v1/subjectaccessreviews",
                        "spec: {user: eve, resourceAttributes: {verb: get, resource: pods}}")
                .at("/status/denied")
                .asBoolean(false);
    }

    private void reportsDrift() {
        patiently()
                .untilAsserted(
                        () -> assertContains("(content 2)", cluster.run(1, "config", "diff")));
        // Its exit code is 1 here: on loopback, it cannot find the other servers' ports.
        var status = new CommandRun();
        var _ = status.run("status", "--config=" + cluster.configurationFile(names.getFirst()));
        assertContains("warning: the servers differ in audit-policy-file", status.out.toString());
    }

    /** It also waits for the cluster version that a plan needs, which follows readiness. */
    private void plansAPoolOfOneAddress() {
        String pool = "load-balancer-pool=192.0.2.7-192.0.2.7";
        patiently()
                .untilAsserted(() ->
                        assertContains(
                                "becomes 192.0.2.7-192.0.2.7",
                                cluster.run(0, "config", "set", pool, "--dry-run")));
    }

    private void rejectsBadInput() throws IOException {
        assertContains("ServiceCIDR", cluster.run(78, "config", "set", "service-cidr=10.1.0.0/16"));
        assertContains(
                "must be a number", cluster.run(78, "config", "set", "backup-retention=many"));
        assertContains(
                "shorter than lease-duration",
                cluster.run(78, "config", "set", "lease-duration=2s"));
        assertContains(
                "no such file",
                cluster.run(78, "config", "set", "token-file=" + directory.resolve("none")));
        assertContains(
                "ReadWritePaths=",
                cluster.run(
                        78, "config", "set", "archive-url=" + directory.resolve("none").toUri()));
        Path wrong = Files.writeString(directory.resolve("wrong.yaml"), "kind: Wrong\n");
        for (String key :
                List.of(
                        "token-file",
                        "audit-policy-file",
                        "audit-webhook-config-file",
                        "authentication-config",
                        "authentication-token-webhook-config-file",
                        "authorization-config",
                        "admission-control-config-file",
                        "scheduler-config",
                        "encryption-provider-config")) {
            assertContains(wrong.toString(), cluster.run(78, "config", "set", key + "=" + wrong));
        }
        assertContains(
                "credentials",
                cluster.run(
                        78,
                        "config",
                        "set",
                        "archive-url=s3://bucket?endpoint=http://127.0.0.1:1&credentials="
                                + wrong));
        assertContains(
                "restart " + names.getFirst(),
                cluster.run(0, "config", "set", "lease-duration=59s", "--dry-run"));
        assertContains("No operation has run", cluster.run(0, "operation", "status"));
    }

    private void setsLive() throws Exception {
        Path tokens =
                Files.writeString(
                        directory.resolve("tokens.csv"),
                        "\uFEFF" + TOKEN + ",ann,1,system:masters\r\n");
        Path policy = Files.writeString(directory.resolve("new.yaml"), policy("RequestResponse"));
        String[] set = {
            "config",
            "set",
            "token-file=" + tokens,
            "audit-policy-file=" + policy,
            "backup-retention=3",
            "--yes"
        };
        assertEquals(401, callWithToken(names.getFirst()));

        var command = new CommandRun();
        var options = Stream.of("--dir=" + directory, "--wait=10m", "-o=json");
        command.assertSaid(0, "[1/", Stream.concat(Stream.of(set), options).toArray(String[]::new));

        String printed = command.out + "" + command.err;
        var report = JsonMapper.shared().readTree(command.out.toString());
        assertEquals("FINISHED", report.at("/operation/progress/phase").asString());
        assertContains(directory.toString(), report.path("cluster").asString());
        assertContains("Cluster: " + report.path("cluster").asString(), printed);
        assertContains("not both", cluster.run(2, "restart", "--wait=5", "--no-wait"));
        assertContains("without a restart", printed);
        // This request carries the token while the policy that records bodies is in force.
        assertContains("Nothing to do", cluster.run(0, set));
        for (String name : names) {
            assertEquals(200, callWithToken(name));
            Path log = cluster.configuration(name).audit().log().orElseThrow();
            eventually()
                    .until(() -> Files.readString(log).contains("\"level\":\"RequestResponse\""));
            patiently().until(() -> Files.readString(log).contains("\"username\":\"ann\""));
            assertFalse(Files.readString(log).contains(TOKEN));
        }
        String shown = cluster.run(0, "config", "get");
        assertTrue(shown.matches("(?s).*backup-retention +3 +cluster setting +all.*"), shown);
        assertFalse(
                (printed + cluster.run(0, "config", "get", "--all", "-o", "json")).contains(TOKEN));
        assertContains("No differences", cluster.run(0, "config", "diff"));
        assertNotInData();
    }

    private void assertNotInData() throws IOException {
        try (var files = Files.walk(cluster.configuration(names.getFirst()).dataDir())) {
            for (Path file :
                    files.filter(one -> one.getFileName().toString().startsWith("log_")).toList()) {
                assertFalse(Files.readString(file, StandardCharsets.ISO_8859_1).contains(TOKEN));
            }
        }
    }

    private void switchesAuthentication() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("next.yaml"),
                        AUTHENTICATION + "anonymous: {enabled: false}\n");
        String setting = "authentication-config=" + file;
        assertContains(
                "restart " + names.getFirst(),
                cluster.run(0, "config", "set", setting, "--dry-run"));

        Files.writeString(file, AUTHENTICATION + "jwt: []\n");
        assertContains("without a restart", cluster.run(0, "config", "set", setting, "--yes"));

        patiently()
                .until(() ->
                        new String(call(names.getLast(), "/metrics").body(), StandardCharsets.UTF_8)
                                .contains("automatic_reloads_total{status=\"success\"} 1"));
    }

    private void addsACertificateName() throws IOException {
        assertContains(
                "without a port", cluster.run(78, "config", "set", "tls-san=k8s.example.org:6443"));
        assertContains(
                "DNS name or an IP address",
                cluster.run(78, "config", "set", "tls-san=192.0.2.300"));
        assertContains("tls-san=k8s.example.org", warningsOfKubeconfig("k8s.example.org"));

        assertContains(
                "without a restart",
                cluster.run(
                        0, "config", "set", "tls-san=k8s.example.org, *.lb.example.org", "--yes"));

        assertEquals(
                "",
                warningsOfKubeconfig("K8s.example.org") + warningsOfKubeconfig("a.lb.example.org"));
        var admin = cluster.files().admin();
        var sockets =
                TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key()).getSocketFactory();
        for (String name : names) {
            ServerConfig config = cluster.configuration(name);
            assertTrue(Issued.read(config.apiCertificate()).covers("k8s.example.org"));
            try (var socket =
                    (SSLSocket)
                            sockets.createSocket(
                                    config.apiBind().host(), config.apiBind().port())) {
                assertEquals(
                        Credential.read(config.certificates().getFirst()).chain().getFirst(),
                        socket.getSession().getPeerCertificates()[0]);
            }
        }
    }

    private String warningsOfKubeconfig(String server) {
        var command = new CommandRun();
        assertEquals(0, command.run("kubeconfig", "--server=" + server, "--dir=" + directory));
        return command.err.toString();
    }

    private void unsets() {
        assertContains(
                "becomes 8 (default)",
                cluster.run(0, "config", "unset", "backup-retention", "--yes"));
        assertEquals(8, cluster.configuration(names.getLast()).backups().retention());
        assertContains(
                "is not set for the cluster",
                cluster.run(0, "config", "unset", "backup-retention"));
    }

    private void serverWithoutACopyTakesTheStores() throws Exception {
        String name = names.getLast();
        ServerConfig config = cluster.configuration(name);
        cluster.close(name);
        Files.delete(SettingsCopy.file(config.pkiDir(), name));
        PrivateFolder.delete(SettingsCopy.directory(config.pkiDir(), name));

        Throwable reason;
        try {
            // Its store has applied the settings only after the start.
            reason =
                    cluster.openFollowingSettings(name)
                            .fault()
                            .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (SettingsAdoptedException e) {
            reason = e;
        }

        assertInstanceOf(SettingsAdoptedException.class, reason);

        assertEquals(config.tokenFile(), cluster.configuration(name).tokenFile());
    }

    private void startsWithoutAQuorum() throws Exception {
        cluster.close();

        cluster.openFollowingSettings(names.getLast());

        eventually().until(() -> callWithToken(names.getLast()) == 200);
        assertContains("cluster setting", cluster.run(0, "config", "get", "token-file"));
    }

    private int callWithToken(String name) throws Exception {
        return call(name, "/trireme/v1/status").status();
    }

    private ApiResponse call(String name, String path) throws Exception {
        ServerConfig config = cluster.configuration(name);
        var tls = TlsContexts.trusting(Files.readAllBytes(config.clientCa()));
        try (var client =
                new HttpTransport(
                        HttpTransportConfig.of(
                                List.of(URI.create("https://" + config.apiBind())), tls))) {
            var headers = new TreeMap<>(Map.of("authorization", "Bearer " + TOKEN));
            return client.call(new ApiCall("GET", path, headers, new byte[0]));
        }
    }

    private static String policy(String level) {
        return "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: %s}]\n".formatted(level);
    }
}
