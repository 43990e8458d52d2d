package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toSet;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.Fence;
import io.trireme.client.http.HttpTransport;
import io.trireme.election.ElectionConfig;
import io.trireme.election.LeaderElector;
import io.trireme.election.LeadershipListener;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One server in this process, and clients that know nothing of it but its HTTPS address. */
final class LeadershipIT {

    @TempDir private static Path directory;
    @AutoClose private static TestCluster server;
    private static HttpTransport transport;
    private static ApiClient client;
    private final List<LeaderElector> electors = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        server = TestCluster.started(directory, 1);
        transport = server.transport();
        client = new ApiClient(transport);
    }

    @AfterEach
    void endElections() {
        electors.forEach(LeaderElector::close);
    }

    @Test
    void programsElectTheirLeaderOverHttps() {
        var first = new Worker();
        var leader = stand("a", first);
        patiently().until(() -> first.terms.size() == 1);
        var second = new Worker();
        var standby = stand("b", second);
        patiently().until(() -> standby.leadership().holder().equals("a"));

        leader.close();

        patiently().until(() -> second.terms.size() == 1);
        var late = client.withFence(first.terms.getFirst()).resource(ConfigMap.class);
        var refused = assertThrows(ApiClientException.class, () -> late.create(map("x")));
        assertTrue(refused.isConflict(), refused::toString);
    }

    /** The JDK's client shows the pseudo-header, which HTTP/1.1 does not have (RFC 9113 §8.3.2). */
    @Test
    void callsAndWatchesGoOverHttp2() throws InterruptedException {
        assertEquals("200", transport.call(ApiCall.get("/version")).headers().get(":status"));
        try (var watch = transport.stream(ApiCall.get("/api/v1/namespaces?watch=true"))) {
            assertEquals("200", watch.headers().get(":status"));
        }
    }

    private LeaderElector stand(String name, LeadershipListener worker) {
        var elector =
                LeaderElector.open(
                        ElectionConfig.of("default", "my-program", name),
                        client,
                        InstantSource.system(),
                        new SecureRandom(),
                        new MetricRegistry(),
                        worker);
        electors.add(elector);
        return elector;
    }

    private static final class Worker implements LeadershipListener {
        private final List<Fence> terms = new CopyOnWriteArrayList<>();

        @Override
        public void started(Fence fence) {
            terms.add(fence);
        }

        @Override
        public void stopped() {
            // It does nothing that would have to end.
        }
    }

    private static ConfigMap map(String name) {
        return new ConfigMapBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .endMetadata()
                .build();
    }

    @Test
    void leadersAndMembersAreTold() throws InterruptedException {
        patiently()
                .until(() ->
                        server.get("/trireme/v1/leaders")
                                        .path("roles")
                                        .valueStream()
                                        .filter(one -> !one.path("token").isNull())
                                        .filter(one -> !one.path("leader").isNull())
                                        .count()
                                == 2);
        var leaders = server.get("/trireme/v1/leaders");
        assertEquals("server-1", leaders.at("/store/leader").asString());
        assertTrue(leaders.path("quorum").asBoolean());
        assertEquals("leader", server.get("/trireme/v1/members").at("/members/0/role").asString());
        assertEquals(404, client.call(ApiCall.get("/trireme/v1/other")).status());

        String documents = "/paths/trireme~1v1/serverRelativeURL";
        var described = server.get(server.get("/openapi/v3").at(documents).asString());
        assertTrue(described.path("paths").has("/trireme/v1/leaders"));
        assertTrue(described.path("paths").has("/trireme/v1/members"));

        patiently()
                .until(
                        LeadershipIT::metrics,
                        metrics ->
                                Stream.of(
                                                "master_status{name=\"kube-scheduler\"} 1",
                                                "lease_transitions{name=\"kube-scheduler\"}",
                                                "lease_age_seconds{name=\"kube-scheduler\"}")
                                        .allMatch(
                                                one -> metrics.contains("leader_election_" + one)));
        assertTrue(metrics().contains("trireme_fenced_writes_refused_total"));
    }

    private static String metrics() throws InterruptedException {
        return server.text("/metrics");
    }

    @Test
    void alertsAreOfMetricsThatAreServed() throws IOException, InterruptedException {
        String rules = Files.readString(Path.of("three-nodes", "prometheus-alerts.yaml"));
        Set<String> named =
                Pattern.compile("expr: (.*)")
                        .matcher(rules)
                        .results()
                        // Without labels and what is summed by; what is left of that form and no
                        // function is a metric.
                        .map(rule -> rule.group(1).replaceAll("\\{[^}]*}|by \\([^)]*\\)", ""))
                        .flatMap(rule ->
                                Pattern.compile("\\b[a-z]+_\\w+\\b(?!\\()").matcher(rule).results())
                        .map(MatchResult::group)
                        .collect(toCollection(TreeSet::new));
        assertTrue(named.contains("etcd_server_has_leader"), named.toString());
        Set<String> served =
                metrics()
                        .lines()
                        .filter(line -> !line.startsWith("#"))
                        .map(line -> line.split("[{ ]", 2)[0])
                        .collect(toSet());
        named.removeAll(served);
        assertEquals(Set.of(), named);
    }

    /** A role of its own, since who may see the leaders need not see the cluster's objects. */
    @Test
    void operatorsMayReadLeadersAndMembers() throws InterruptedException {
        server.create(
                "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
                """
                {"metadata":{"name":"ops"},"subjects":[{"kind":"User","name":"ann",
                "apiGroup":"rbac.authorization.k8s.io"}],"roleRef":{"kind":"ClusterRole",
                "name":"trireme:operator","apiGroup":"rbac.authorization.k8s.io"}}
                """);

        for (String path : List.of("/trireme/v1/leaders", "/trireme/v1/members")) {
            patiently().until(() -> allowed("ann", path));
            assertEquals(false, allowed("bob", path), path);
        }
    }

    private static boolean allowed(String user, String path) throws InterruptedException {
        return server.create(
                        "/apis/authorization.k8s.io/v1/subjectaccessreviews",
                        """
                        {"spec":{"user":"%s","nonResourceAttributes":{"verb":"get",
                        "path":"%s"}}}
                        """
                                .formatted(user, path))
                .at("/status/allowed")
                .asBoolean();
    }
}
