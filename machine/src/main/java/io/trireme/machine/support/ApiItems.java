package io.trireme.machine.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.config.HostPort;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.AdminClient.Connector;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.pki.ClusterPki;
import io.trireme.node.agent.AgentAccess;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The items that come from API servers. Each connects by itself, so that a damaged configuration
 * fails only those items.
 */
public final class ApiItems {
    private static final String TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io";
    private static final String ROWS = "includeObject=None&limit=2000";

    /** The messages of the excluded reasons quote the commands and output of containers. */
    private static final String WARNINGS =
            "fieldSelector=type=Warning,reason!=Unhealthy,reason!=ProbeWarning,reason!=FailedPostStartHook,reason!=FailedPreStopHook";

    private ApiItems() {}

    /**
     * It accepts a server whose certificate lacks its address, which may be the fault to report.
     */
    public static Endpoint asAdmin(List<HostPort> servers, Path pkiDir) throws IOException {
        var admin = ClusterPki.admin(pkiDir).require("copy the operator's admin.* there");
        return Endpoint.of(
                servers.stream().map(HostPort::url).toList(),
                AgentAccess.mutualTls(admin.ca(), admin.certificate(), admin.key()));
    }

    /** The reports that a server has in memory, also without a quorum. */
    public static List<BundleItem> server(String directory, Connector server) {
        return Stream.concat(
                        reports(directory, server).stream(), health(directory, server).stream())
                .toList();
    }

    /** The part of {@link #server} that another server can forward. */
    public static List<BundleItem> reports(String directory, Connector server) {
        return Stream.of("status", "cluster", "members", "events")
                .map(route ->
                        text(directory + "/" + route + ".json", server, "/trireme/v1/" + route))
                .toList();
    }

    /** The metrics and the readiness of the server that responds. */
    public static List<BundleItem> health(String directory, Connector server) {
        return List.of(
                text(directory + "/metrics.txt", server, "/metrics"), readiness(directory, server));
    }

    /** Summaries of the cluster's objects, which need a quorum. */
    public static List<BundleItem> cluster(Connector admin) {
        return List.of(
                nodes("cluster/nodes.json", admin, "limit=200"),
                table("cluster/pods.tsv", admin, "/api/v1/pods?" + ROWS),
                table("cluster/services.tsv", admin, "/api/v1/services?" + ROWS),
                table("cluster/warnings.tsv", admin, "/api/v1/events?" + ROWS + "&" + WARNINGS),
                table(
                        "cluster/csrs.tsv",
                        admin,
                        "/apis/certificates.k8s.io/v1/certificatesigningrequests?" + ROWS));
    }

    /** A node's view with its own certificate, from a server's cache. */
    public static List<BundleItem> node(String name, Connector node) {
        String own = "resourceVersion=0&fieldSelector=";
        return List.of(
                readiness("agent", node),
                nodes("agent/node.json", node, own + "metadata.name=" + name),
                table(
                        "agent/pods.tsv",
                        node,
                        "/api/v1/pods?" + ROWS + "&" + own + "spec.nodeName=" + name));
    }

    /** The body lists the checks, whatever the status code. */
    private static BundleItem readiness(String directory, Connector api) {
        return new BundleItem(
                directory + "/api-readyz.txt",
                () -> new String(call(api, ApiCall.get("/readyz?verbose")).body(), UTF_8));
    }

    private static BundleItem text(String name, Connector api, String path) {
        return new BundleItem(name, () -> body(api, ApiCall.get(path)));
    }

    /** Without annotations, which may hold anything. */
    private static BundleItem nodes(String name, Connector api, String query) {
        return new BundleItem(
                name,
                () -> {
                    JsonNode list =
                            JsonMapper.shared()
                                    .readTree(body(api, ApiCall.get("/api/v1/nodes?" + query)));
                    for (JsonNode node : list.path("items")) {
                        node.withObjectProperty("metadata")
                                .remove(List.of("annotations", "managedFields"));
                        node.withObjectProperty("status").remove("images");
                    }
                    return list.toPrettyString();
                });
    }

    /** The columns of {@code kubectl get -o wide}. The server sends nothing else of an object. */
    private static BundleItem table(String name, Connector api, String path) {
        return new BundleItem(
                name,
                () -> {
                    JsonNode table =
                            JsonMapper.shared()
                                    .readTree(
                                            body(
                                                    api,
                                                    ApiCall.get(path).withHeader("accept", TABLE)));
                    var text =
                            new StringBuilder(
                                    row(
                                            table
                                                    .path("columnDefinitions")
                                                    .findValues("name")
                                                    .stream()));
                    table.path("rows")
                            .forEach(one -> text.append(row(one.path("cells").valueStream())));
                    boolean complete = table.at("/metadata/continue").asString("").isEmpty();
                    return text + (complete ? "" : "[later rows omitted]\n");
                });
    }

    private static String row(Stream<JsonNode> cells) {
        return cells.map(cell -> cell.asString("").replaceAll("\\s", " "))
                .collect(Collectors.joining("\t", "", "\n"));
    }

    private static String body(Connector api, ApiCall call)
            throws IOException, InterruptedException {
        try (var client = new AdminClient(api.find(), BundleItem.TIMEOUT)) {
            return new String(client.api().send(call), UTF_8);
        }
    }

    private static ApiResponse call(Connector api, ApiCall call)
            throws IOException, InterruptedException {
        try (var transport = new AdminClient(api.find(), BundleItem.TIMEOUT)) {
            return transport.call(call);
        }
    }
}
