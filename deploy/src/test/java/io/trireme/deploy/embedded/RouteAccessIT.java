package io.trireme.deploy.embedded;

import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.ClusterPki;
import io.trireme.deploy.TestCluster;
import io.trireme.operations.join.JoinObjects;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.server.Server;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.StringEntry;
import java.net.URISyntaxException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import javax.net.ssl.SSLContext;

/**
 * Calls every route and subresource of a server with each of its verbs, as each kind of caller, and
 * compares what they may do with {@code route-access.txt}. The requests name an object that does
 * not exist and have an invalid body or selector, so they end just after authorization.
 */
final class RouteAccessIT {
    private static final Path TABLE = Path.of("src/test/resources/route-access.txt");
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";
    private static final String METRICS = "/apis/metrics.k8s.io/v1beta1";
    private static final String NO_MATCH = "?labelSelector=%3D%3D";

    private final List<HttpTransport> transports = new ArrayList<>();
    private final Set<String> actual = new TreeSet<>();
    @TempDir private Path directory;
    private TestCluster kubernetes;
    private ApiClient admin;
    private List<ApiClient> callers;
    private List<ApiClient> pathCallers;

    @AfterEach
    void close() {
        transports.forEach(HttpTransport::close);
        if (kubernetes != null) {
            kubernetes.close();
        }
    }

    @Test
    void everyRouteAllowsWhatItsRowSays() throws Exception {
        open();
        var expected = new TreeSet<String>();
        Files.readAllLines(TABLE).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .forEach(line -> expected.add(line.replaceAll(" +", " ")));
        var paths = ownPaths();
        expected.stream()
                .filter(row -> row.startsWith("/"))
                .forEach(row -> paths.add(row.split(" ", 2)[0]));
        for (var listed : get("/").path("paths")) {
            String path = listed.asString();
            if (path.matches("/api/[^/]+|/apis/[^/]+/[^/]+")) {
                probeResources(path);
            }
            // The row of a discovery document or a single check stands for all of its kind.
            probePath(path.replaceFirst("^(/apis|/healthz|/livez|/readyz)/.+", "$1/*"), path);
        }
        // The root does not list aggregated APIs.
        patiently().until(() -> admin.call(ApiCall.get(METRICS)).success());
        probeResources(METRICS);
        for (String path : paths) {
            if (!path.endsWith("*")) {
                probePath(path, path);
            }
        }

        var differences = new ArrayList<String>();
        actual.stream()
                .filter(row -> !expected.contains(row))
                .forEach(row -> differences.add("+ " + row));
        expected.stream()
                .filter(row -> !actual.contains(row))
                .forEach(row -> differences.add("- " + row));
        assertEquals("", String.join("\n", differences), "rows to review in " + TABLE);
    }

    private void open() throws IOException, InterruptedException {
        kubernetes = TestCluster.started(directory, 1);
        admin = kubernetes.client();
        JoinObjects.ensure(
                admin, new HostPort("127.0.0.1", kubernetes.address().getPort()), kubernetes.ca());
        create(
                "clusterroles",
                "{'metadata':{'name':'paths'},'rules':[{'verbs':['*'],'nonResourceURLs':['*']}]}");
        var node =
                ClusterPki.openOrCreate(kubernetes.ca().getParent(), Instant.now()).issueNode("n1");
        callers =
                List.of(
                        client(TlsContexts.trusting(Files.readAllBytes(kubernetes.ca()))),
                        admin.impersonating("nobody"),
                        client(TlsContexts.mutual(node.ca(), node.certificate(), node.key())),
                        bound("namespaces/default/rolebindings", "edit"),
                        bound("clusterrolebindings", "view"),
                        bound("clusterrolebindings", "trireme:status-reader"),
                        bound("clusterrolebindings", "cluster-admin"));
        pathCallers = new ArrayList<>(callers);
        pathCallers.add(bound("clusterrolebindings", "trireme:operator"));
        pathCallers.add(bound("clusterrolebindings", "paths"));
    }

    /** A user that has one ClusterRole. */
    private ApiClient bound(String bindings, String role) throws InterruptedException {
        create(
                bindings,
                "{'metadata':{'name':'has-%1$s'},'roleRef':{'kind':'ClusterRole','name':'%1$s'},'subjects':[{'kind':'User','name':'has-%1$s'}]}"
                        .formatted(role));
        return admin.impersonating("has-" + role);
    }

    private void create(String collection, String object) throws InterruptedException {
        assertTrue(
                admin.call(call("POST", RBAC + collection, object.replace('\'', '"'))).success());
        // A list waits until the caches, by which the authorizers decide, are current.
        assertFalse(get(RBAC + collection).path("items").isEmpty());
    }

    private ApiClient client(SSLContext tls) {
        transports.add(
                new HttpTransport(HttpTransportConfig.of(List.of(kubernetes.address()), tls)));
        return new ApiClient(transports.getLast());
    }

    private JsonNode get(String path) throws InterruptedException {
        var response = admin.call(ApiCall.get(path));
        assertTrue(response.success(), path);
        return Json.parse(response.body());
    }

    /** Trireme's own routes are in no discovery document, so they are read from the classes. */
    private static Set<String> ownPaths() throws IOException, URISyntaxException {
        var paths = new TreeSet<String>();
        for (Class<?> ofModule :
                List.of(
                        ServerConfig.class,
                        RestorePoint.class,
                        JoinObjects.class,
                        Server.class,
                        Server.class)) {
            var location =
                    Path.of(ofModule.getProtectionDomain().getCodeSource().getLocation().toURI());
            if (Files.isDirectory(location)) {
                paths.addAll(pathConstants(location));
            } else {
                try (var jar = FileSystems.newFileSystem(location)) {
                    paths.addAll(pathConstants(jar.getPath("/")));
                }
            }
        }
        assertTrue(
                paths.containsAll(List.of("/trireme/v1/join/setup", "/trireme/v1/archive/purge")),
                paths::toString);
        return paths;
    }

    private static Set<String> pathConstants(Path root) throws IOException {
        var paths = new TreeSet<String>();
        try (var files = Files.walk(root.resolve("io/trireme"))) {
            for (Path file : files.filter(one -> one.toString().endsWith(".class")).toList()) {
                for (var constant : ClassFile.of().parse(file).constantPool()) {
                    // A constant with \1 is the recipe of a string concatenation, not a route.
                    if (constant instanceof StringEntry text
                            && text.stringValue().matches("/trireme/v1/[^\\x01]*[^/\\x01]")) {
                        paths.add(
                                text.stringValue()
                                        .replaceAll("\\(\\[\\^/]\\+\\)|%s", "x")
                                        .replaceFirst("\\?.*", ""));
                    }
                }
            }
        }

        return paths;
    }

    private void probePath(String row, String path) throws InterruptedException {
        var calls =
                new TreeMap<>(Map.of("get", ApiCall.get(path), "post", call("POST", path, "{")));
        if (path.startsWith("/trireme/")) {
            calls.put("head", call("HEAD", path, ""));
            calls.put("put", call("PUT", path, "{"));
            calls.put("patch", call("PATCH", path, "{"));
            calls.put("delete", call("DELETE", path, ""));
        }
        probe(row, calls);
    }

    private void probeResources(String groupVersion) throws InterruptedException {
        String group =
                groupVersion.startsWith("/apis/") ? "." + groupVersion.split("/", -1)[2] : "";
        for (var resource : get(groupVersion).path("resources")) {
            String[] name = resource.path("name").asString().split("/", 2);
            String subresource = name.length > 1 ? "/" + name[1] : "";
            String collection =
                    groupVersion
                            + (resource.path("namespaced").asBoolean()
                                    ? "/namespaces/default/"
                                    : "/")
                            + name[0];
            String object = collection + "/x" + subresource;
            var calls = new TreeMap<String, ApiCall>();
            for (var verb : resource.path("verbs")) {
                calls.put(
                        verb.asString(),
                        switch (verb.asString()) {
                            case "get" -> ApiCall.get(object);
                            case "list" -> ApiCall.get(collection + NO_MATCH);
                            case "watch" -> ApiCall.get(collection + NO_MATCH + "&watch=true");
                            case "create" ->
                                    call("POST", subresource.isEmpty() ? collection : object, "{");
                            case "update" -> call("PUT", object, "{");
                            case "patch" -> call("PATCH", object, "{");
                            case "delete" -> call("DELETE", object, "");
                            case "deletecollection" -> call("DELETE", collection + NO_MATCH, "");
                            default -> throw new AssertionError("no request for the verb " + verb);
                        });
            }
            probe(name[0] + group + subresource, calls);
        }
    }

    private void probe(String route, Map<String, ApiCall> calls) throws InterruptedException {
        var row = new StringBuilder(route);
        for (var caller : route.startsWith("/") ? pathCallers : callers) {
            var allowed = new ArrayList<String>();
            for (var call : calls.entrySet()) {
                int status = caller.call(call.getValue()).status();
                if (status == 401 || (status >= 500 && !isExpected(status, call.getValue()))) {
                    actual.add(status + " for " + call.getKey() + " " + route);
                }
                if (status != 403) {
                    allowed.add(call.getKey());
                }
            }
            row.append(' ')
                    .append(
                            allowed.isEmpty()
                                    ? "-"
                                    : allowed.size() == calls.size()
                                            ? "all"
                                            : String.join(",", allowed));
        }
        actual.add(row.toString());
    }

    /**
     * As in Kubernetes, a missing ComponentStatus is an internal error. This server's archive is
     * empty.
     */
    private static boolean isExpected(int status, ApiCall call) {
        String path = call.pathAndQuery();
        return (status == 500 && path.endsWith("/componentstatuses/x"))
                || (status == 503 && path.startsWith("/trireme/v1/history"));
    }

    private static ApiCall call(String method, String target, String body) {
        return new ApiCall(
                method,
                target,
                new TreeMap<>(Map.of("content-type", "application/json")),
                body.getBytes(UTF_8));
    }
}
