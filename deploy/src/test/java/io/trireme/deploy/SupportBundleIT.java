package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.FIRST;
import static io.trireme.deploy.TestCluster.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.config.ConfigException;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.install.MachineBundle;
import io.trireme.machine.install.MachineFiles;
import io.trireme.machine.support.Bundles;
import io.trireme.machine.support.SupportBundle;
import io.trireme.operations.join.ClusterTokens;
import io.trireme.operations.join.JoinClient;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** Bundles of a server in this process, whose objects, files and logs are full of credentials. */
@Isolated("the thread dump includes the servers of every running test")
final class SupportBundleIT {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    /** It has no form that redaction would recognize. */
    private static final String PLANTED = "swordfish";

    @TempDir Path root;

    private Map<String, String> bundle(String... options) throws IOException {
        Path file = root.resolve(UUID.randomUUID() + ".zip");
        var command = new CommandRun();
        var arguments =
                Stream.concat(Stream.of("support-bundle", file.toString()), Stream.of(options));
        assertEquals(0, command.run(arguments.toArray(String[]::new)), command.err::toString);
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        return Bundles.read(file);
    }

    @Test
    void plantedSecretsKeysAndTokensAreNotInTheBundle() throws Exception {
        var cluster = TestCluster.of(root.resolve("cluster"), 1);
        Path tokens =
                Files.writeString(
                        cluster.files().folder().resolve("tokens.csv"), PLANTED + ",ann,1\n");
        Files.writeString(
                cluster.configurationFile("server-1"),
                "token-file: " + tokens + " # " + PLANTED + "\n",
                StandardOpenOption.APPEND);
        var config = cluster.configuration("server-1");
        try (var _ = cluster.open(FIRST);
                var admin =
                        JoinClient.asAdmin(
                                List.of(JoinClient.url(config.apiBind())), config.pkiDir())) {
            eventually().untilAsserted(admin::requireReady);
            plantObjects(admin.api());
            List<String> secrets = plantLog(cluster.files(), admin.api(), config.pkiDir());
            cluster.withProcessFiles();

            var files = bundle("--dir=" + cluster.files().folder(), "--timeout=5m");

            assertHas(files, "status.txt", "server-1");
            assertHas(files, "server-1/server.yaml", "token-file: " + tokens);
            assertHas(files, "server-1/threads.txt", "cluster-monitor");
            assertHas(files, "server-1/metrics.txt", "apiserver_request_total");
            assertHas(files, "logs/server-1.log", "an ordinary line");
            assertHas(files, "cluster/pods.tsv", "web\t0/1");
            assertHas(files, "cluster/nodes.json", "n1");
            assertHas(files, "cluster/warnings.tsv", "an ordinary warning");
            files.forEach((name, text) ->
                    secrets.forEach(secret ->
                            assertFalse(text.contains(secret), () -> name + " has " + secret)));
        }
    }

    @Test
    void serverWithoutAQuorumStillReportsItsState() throws Exception {
        var cluster = TestCluster.of(root.resolve("cluster"), 3);
        try (var _ = cluster.open(FIRST)) {
            var files = bundle("--config=" + cluster.configurationFile("server-1"));

            assertHas(files, "status.txt", "server-3");
            assertHas(files, "server/status.json", "\"ready\":false");
            assertHas(files, "server/api-readyz.txt", "[-]");
            assertHas(files, "index.txt", "cluster/pods.tsv: ");
        }
    }

    @Test
    void workerWithWrongOptionsGivesItsLogAndNoCredentials() throws Exception {
        Path etc = Files.createDirectories(root.resolve("etc/trireme"));
        Files.writeString(
                etc.resolve("agent.env"),
                "SERVERS=s\nCA_HASH=h\nOPTIONS=--wrong\nCLOUD=" + PLANTED);
        Files.writeString(etc.resolve("agent-token"), PLANTED);
        Files.writeString(
                Files.createDirectories(root.resolve("var/log/trireme")).resolve("agent.out"),
                "last words");
        var items =
                MachineBundle.items(
                        new MachineFiles(root),
                        Optional.empty(),
                        _ -> {
                            throw new ConfigException("unknown option");
                        });

        var files =
                Bundles.read(
                        Path.of(
                                new SupportBundle(LIMIT)
                                        .write(root.resolve("b.zip"), items)
                                        .file()));

        assertHas(files, "agent/agent.env", "OPTIONS=--wrong");
        assertHas(files, "logs/agent.out", "last words");
        assertHas(files, "index.txt", "agent/node.json: unknown option");
        assertFalse(files.toString().contains(PLANTED));
    }

    private static void plantObjects(ApiClient admin) throws InterruptedException {
        String event =
                "'type':'Warning','involvedObject':{'kind':'Pod','namespace':'default','name':'web'},";
        create(admin, "nodes", "n1", "'spec':{}");
        create(admin, "serviceaccounts", "web", "'secrets':[]");
        create(admin, "secrets", "web", "'stringData':{'a':'PLANTED'}");
        create(admin, "configmaps", "web", "'data':{'a':'PLANTED'}");
        create(
                admin,
                "pods",
                "web",
                "'spec':{'serviceAccountName':'web','containers':[{'name':'c','image':'i','args':['PLANTED'],'env':[{'name':'A','value':'PLANTED'}]}]}");
        create(admin, "events", "probe", event + "'reason':'Unhealthy','message':'PLANTED'");
        create(
                admin,
                "events",
                "other",
                event + "'reason':'Other','message':'an ordinary warning'");
    }

    /** Logs every key and each kind of token, and returns the texts that must not get out. */
    private static List<String> plantLog(LocalCluster cluster, ApiClient admin, Path pki)
            throws Exception {
        var join = new ClusterTokens(admin, pki).create(true, Optional.empty());
        String jwt =
                create(admin, "serviceaccounts/web/token", "web", "'spec':{}")
                        .at("/status/token")
                        .asString();
        var log = new ArrayList<>(List.of(join.text(), join.bootstrap().text(), jwt));
        var secrets =
                new ArrayList<>(
                        List.of(
                                PLANTED,
                                base64(PLANTED),
                                join.bootstrap().secret(),
                                join.serverProof().orElseThrow(),
                                jwt.substring(jwt.lastIndexOf('.'))));
        try (var keys = Files.newDirectoryStream(pki, "*.key")) {
            for (Path file : keys) {
                String key = Files.readString(file);
                log.addAll(List.of(key, key.replace("\n", "\\n")));
                key.lines()
                        .filter(line -> line.length() > 16 && !line.startsWith("-"))
                        .forEach(secrets::add);
            }
        }
        log.addAll(List.of(Files.readString(cluster.kubeconfig()), "an ordinary line"));
        secrets.add(base64(Files.readString(cluster.admin().key())).substring(80, 120));
        Files.write(cluster.processes().logFile("server-1"), log);
        return secrets;
    }

    private static JsonNode create(ApiClient admin, String resource, String name, String fields)
            throws InterruptedException {
        String body =
                "{'metadata':{'name':'" + name + "','annotations':{'a':'PLANTED'}}," + fields + "}";
        var response =
                admin.call(
                        new ApiCall(
                                "POST",
                                (resource.equals("nodes")
                                                ? "/api/v1/"
                                                : "/api/v1/namespaces/default/")
                                        + resource,
                                new TreeMap<>(Map.of("content-type", "application/json")),
                                body.replace("'", "\"")
                                        .replace("PLANTED", PLANTED)
                                        .getBytes(UTF_8)));
        assertEquals(201, response.status(), new String(response.body(), UTF_8));
        return JsonMapper.shared().readTree(response.body());
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private static void assertHas(Map<String, String> files, String name, String part) {
        assertTrue(
                files.getOrDefault(name, "").contains(part),
                () -> name + ": " + files.getOrDefault(name, files.get("index.txt")));
    }
}
