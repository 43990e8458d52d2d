package io.trireme.operations.status;

import static org.junit.jupiter.api.Assertions.fail;

import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.config.report.StatusSource;
import io.trireme.operations.certificates.CertificateRotation;
import io.trireme.operations.status.ServerStatus.State;
import io.trireme.operations.status.ServerView.Contact;
import io.trireme.protection.archive.ArchiveStatusSource;
import io.trireme.protection.backup.ScheduledBackups;
import io.trireme.store.Alarm;
import io.trireme.store.ClusterVersion;
import io.trireme.store.StoreSpace;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The cluster document of a {@link TestView}, and its parts as text. */
final class TestDocument {
    private final TestView cluster;
    long usedBytes = 10;
    boolean full;
    boolean local;
    NodeCounts nodes = new NodeCounts(3, 2, 1, 1);
    final List<StatusSource> sources =
            new ArrayList<>(
                    List.<StatusSource>of(
                            CertificateRotation::problemsOf,
                            ScheduledBackups::problemsOf,
                            new ArchiveStatusSource(() -> fail("only reports are read"))));

    TestDocument(TestView cluster) {
        this.cluster = cluster;
    }

    ObjectNode json() {
        return new ClusterDocument(
                        cluster.view(),
                        new ClusterVersion(3),
                        new StoreSpace(
                                usedBytes,
                                100,
                                full ? List.of(new Alarm("s1", Alarm.Kind.NO_SPACE)) : List.of()),
                        nodes,
                        Optional.empty(),
                        Optional.empty(),
                        member -> Optional.of("https://guessed-" + member.id()),
                        local,
                        "")
                .toJson(sources);
    }

    /** Makes an operation the current one. */
    void operate(boolean paused) {
        JsonNode operation =
                ServerReports.JSON.readTree(
                        """
                        {"summary":"Restart of s3","active":true,"progress":{"paused":%s,"current":{"running":false}}}
                        """
                                .formatted(paused));
        sources.add(
                new StatusSource() {
                    @Override
                    public List<Problem> problems(ServerReports servers) {
                        return List.of();
                    }

                    @Override
                    public void addToCluster(ObjectNode document, ServerReports servers) {
                        document.set("operation", operation);
                    }
                });
    }

    /** What the command reads, if it reaches the same servers as s1 does. */
    ClusterStatus status() {
        return status(json());
    }

    ClusterStatus status(JsonNode document) {
        return new ClusterStatus(
                cluster.servers.keySet().stream().map(this::server).toList(), document, "");
    }

    ClusterStatus statusWithoutDocument() {
        return ClusterStatus.of(status().servers());
    }

    private ServerStatus server(String name) {
        TestView.Server server = cluster.server(name);
        return switch (server.contact) {
            case REACHABLE -> up(name, server.role, Duration.ZERO, server.version, Map.of());
            case REFUSED -> silent(name, State.DOWN, "no process");
            case SILENT, NOT_POLLED -> silent(name, State.UNKNOWN, "timeout");
        };
    }

    static ServerStatus up(
            String name,
            String role,
            Duration lastContact,
            int version,
            Map<String, ServerStatus.LeaseStatus> leases) {
        return new ServerStatus(
                name,
                Optional.of(7L),
                name + ":6443",
                true,
                "",
                Optional.of(new ServerStatus.Raft(role, 3, lastContact, 12, 0, 9, false)),
                new TreeMap<>(leases),
                State.UP,
                Optional.of(new ServerStatus.Versions(version, 3)),
                "");
    }

    static ServerStatus silent(String name, State state, String reason) {
        return new ServerStatus(
                name,
                Optional.empty(),
                name + ":6443",
                false,
                reason,
                Optional.empty(),
                new TreeMap<>(),
                state,
                Optional.empty(),
                "");
    }

    List<String> ids() {
        return json().path("problems").findValuesAsString("id");
    }

    List<String> warnings() {
        return json().path("warnings").valueStream().map(JsonNode::asString).toList();
    }

    static String fields(JsonNode object, String... names) {
        return Stream.of(names)
                .map(name -> object.required(name).isNull() ? "null" : object.path(name).asString())
                .collect(Collectors.joining(" "));
    }

    static List<String> rows(JsonNode array, String... names) {
        return array.valueStream().map(one -> fields(one, names)).toList();
    }

    List<String> servers(String... names) {
        return rows(json().path("servers"), names);
    }

    String quorum() {
        return fields(
                json().path("quorum"), "available", "ageSeconds", "healthy", "failuresTolerated");
    }

    void loseQuorum(Duration since) {
        cluster.leader = Optional.empty();
        cluster.contactAge = Optional.of(since);
        cluster.server("s1").role = "candidate";
        for (String name : List.of("s2", "s3")) {
            cluster.server(name).contact = Contact.REFUSED;
            cluster.server(name).age = since;
        }
    }
}
