package io.trireme.chaostests.nodes;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;
import io.trireme.chaostests.machines.FileTree;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/** Clusters that lose everything but a bucket on a real S3 server and the recovery key. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class OffSiteArchiveIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String NO_EVICTION =
            " --agent-arg=--eviction-hard= --agent-arg=--image-gc-high-threshold=100";

    @TempDir private Path root;

    /** The time at which each ConfigMap's creation was acknowledged, by its number. */
    private final NavigableMap<Integer, Instant> acknowledged = new ConcurrentSkipListMap<>();

    @Test
    @Tag("minio")
    @Tag("add-ons")
    void singleServerComesBackFromTheBucket() throws Exception {
        loseEverythingAndRestore(1, (_, _, _) -> {});
    }

    @Test
    @Tag("add-ons")
    void loadedClusterLosesItsUploadersAndThenAllDisks() throws Exception {
        loseEverythingAndRestore(
                3,
                (cluster, minio, url) -> {
                    awaitUpload(cluster);
                    padListing(minio, url, cluster);
                    survive(cluster, minio);
                });
    }

    /** Faults that the cluster survives before its loss. */
    private interface Faults {
        void cause(RunningCluster cluster, Minio minio, String url) throws Exception;
    }

    private void loseEverythingAndRestore(int servers, Faults faults) throws Exception {
        Path key = root.resolve("recovery.key");
        try (var minio =
                new Minio(Programs.HOST, Files.createDirectory(root.resolve("s3")), "127.0.0.1")) {
            String url = minio.url(minio.credentials(), minio.ca());
            Instant lost;
            int offSite;
            try (var cluster =
                    RunningCluster.upWithSettings(
                            Files.createDirectory(root.resolve("old")),
                            servers,
                            List.of("archive-url=" + url))) {
                Files.copy(cluster.folder().resolve("pki/recovery.key"), key);
                Thread writer = Thread.ofPlatform().daemon().start(() -> write(cluster));
                try {
                    faults.cause(cluster, minio, url);
                    offSite = awaitUpload(cluster);
                    lost = Instant.now();
                    for (String server : cluster.servers()) {
                        cluster.kill(server);
                    }
                } finally {
                    writer.interrupt();
                    cluster.copyLogs(Path.of("target", "off-site-logs"));
                }
            }
            assertEquals(1, list(url).size(), "chains");
            assertRestored(url, key, offSite, lost);
        }
    }

    private void survive(RunningCluster cluster, Minio minio) throws Exception {
        for (int round = 0; round < 3; round++) {
            boolean duringAnUpload = round == 1;
            if (duringAnUpload) {
                minio.pause();
                int before = acknowledged.size();
                await().atMost(LIMIT).until(() -> acknowledged.size() > before + 100);
            }
            cluster.kill(
                    cluster.awaitStatus(state -> state.raftLeader().isPresent(), LIMIT)
                            .raftLeader()
                            .orElseThrow());
            if (duringAnUpload) {
                minio.kill();
                minio.start();
            }
            awaitUpload(cluster);
            cluster.restart();
        }
        minio.writeCredentials("wrong");
        await().atMost(LIMIT)
                .until(() -> cluster.trireme("status").out().contains("SignatureDoesNotMatch"));
        minio.resetCredentials();
    }

    /** Puts more files than a page of a listing holds among the segments. */
    private static void padListing(Minio minio, String url, RunningCluster cluster)
            throws Exception {
        JsonNode stretch = list(url).get(0);
        String directory = stretch.path("url").asString().replaceAll("^s3://backups|\\?.*", "");
        minio.request(
                "PUT",
                directory
                        + "changes-%019d-other-[1-1100]"
                                .formatted(stretch.path("lastRevision").asLong()));
        cluster.trireme("backup status").requireSuccess();
    }

    private static JsonNode list(String url) throws IOException, InterruptedException {
        return JsonMapper.shared()
                .readTree(
                        TriremeScript.require()
                                .run("backup", "list", url, "--output=json")
                                .requireSuccess()
                                .out())
                .path("stretches");
    }

    /** Waits until a write from now is off site, and returns its number. */
    private int awaitUpload(RunningCluster cluster) {
        int before = acknowledged.size();
        await().atMost(LIMIT).until(() -> acknowledged.size() > before);
        int number = acknowledged.lastKey();
        // The uploader may see a write later than the client does.
        Instant seen = Instant.now().plusSeconds(2);
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .until(() -> {
                    Result document = cluster.kubectl().run("get", "--raw=/trireme/v1/cluster");
                    return Instant.parse(
                                    JsonMapper.shared()
                                            .readTree(document.out())
                                            .at("/backup/offSite/last")
                                            .asString())
                            .isAfter(seen);
                });
        return number;
    }

    private void write(RunningCluster cluster) {
        try (var http = HttpClient.newBuilder().sslContext(cluster.adminTls()).build()) {
            URI maps = cluster.balancer().resolve(MAPS);
            for (int i = 0; ; i++) {
                var request =
                        HttpRequest.newBuilder(maps)
                                .timeout(Duration.ofSeconds(5))
                                .header("Content-Type", "application/json")
                                .POST(
                                        HttpRequest.BodyPublishers.ofString(
                                                "{\"metadata\":{\"name\":\"load-" + i + "\"}}"));
                try {
                    if (http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                                    .statusCode()
                            == 201) {
                        acknowledged.put(i, Instant.now());
                    }
                } catch (IOException _) {
                    // Not acknowledged, so it may be lost.
                }
                Thread.sleep(30);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException _) {
            // The load has ended.
        }
    }

    private void assertRestored(String url, Path key, int offSite, Instant lost) throws Exception {
        Path fresh = Files.createDirectory(root.resolve("new"));
        var cluster = RunningCluster.existing(fresh);
        System.out.println(
                cluster.trireme(
                                "backup restore",
                                url,
                                "--recovery-key=" + key,
                                "--servers=1",
                                "--nodes=0",
                                "--port=0")
                        .requireSuccess()
                        .out());
        try {
            cluster.restart();
            var names =
                    Set.copyOf(
                            cluster.kubectl()
                                    .run("get", "configmaps", "--output=name")
                                    .requireSuccess()
                                    .out()
                                    .lines()
                                    .toList());
            var missing =
                    acknowledged.entrySet().stream()
                            .filter(write -> !names.contains("configmap/load-" + write.getKey()))
                            .toList();
            assertEquals(
                    List.of(),
                    missing.stream().filter(write -> write.getKey() <= offSite).toList());
            System.out.printf(
                    "lost %d of %d writes, those of the last %d ms (goal: 5000 ms)%n",
                    missing.size(),
                    acknowledged.size(),
                    missing.isEmpty()
                            ? 0
                            : Duration.between(missing.getFirst().getValue(), lost).toMillis());
        } finally {
            cluster.trireme("down", "--delete").requireSuccess();
            FileTree.delete(fresh);
        }
    }

    @Test
    @Tag("add-ons")
    @Tag("root")
    void initRestoresFromTheBucketAndAWorkersPodKeepsRunning() throws Exception {
        try (var machines = EmptyMachines.boot()) {
            long pid =
                    Long.parseLong(
                            Files.readString(machines.directory().resolve("run/node-3.pid"))
                                    .strip()
                                    .split(" ", 2)[0]);
            String host =
                    Programs.inNetworkOf(pid)
                            .output("ip", "-4", "-brief", "address", "show", "scope", "global")
                            .split("\\s+", -1)[2]
                            .split("/", -1)[0];
            try (var minio = new Minio(Programs.inNetworkOf(pid), root, host)) {
                String url = minio.url(Path.of("/etc/s3-credentials"), Path.of("/etc/s3-ca.crt"));
                for (String machine : List.of("node-1", "node-2")) {
                    put(
                            machines,
                            machine,
                            "/etc/s3-credentials",
                            Files.readString(minio.credentials()).substring(1));
                    put(machines, machine, "/etc/s3-ca.crt", Files.readString(minio.ca()));
                }
                succeed(
                        machines,
                        "node-3",
                        workerJoin(
                                succeed(
                                        machines,
                                        "node-1",
                                        "trireme init --set 'archive-url="
                                                + url
                                                + "'"
                                                + NO_EVICTION)));
                succeed(
                        machines,
                        "node-1",
                        """
                        kubectl run web --image=localhost/trireme/busybox:1 --overrides='{"spec":{"nodeName":"node-3"}}' -- sleep 100000 &&
                        kubectl wait --for=condition=Ready pod/web --timeout=120s\
                        """);
                String container =
                        "kubectl get pod web -o jsonpath='{.metadata.uid} {.status.containerStatuses[0].containerID}'";
                String before = succeed(machines, "node-1", container);
                Instant running = Instant.now();
                put(
                        machines,
                        "node-2",
                        "/etc/recovery.key",
                        succeed(machines, "node-1", "cat /etc/trireme/pki/recovery.key"));
                succeed(machines, "node-1", "kubectl create configmap later");
                await().atMost(LIMIT)
                        .ignoreExceptions()
                        .until(() ->
                                Instant.parse(
                                                JsonMapper.shared()
                                                        .readTree(
                                                                succeed(
                                                                        machines,
                                                                        "node-1",
                                                                        "kubectl get --raw /trireme/v1/cluster"))
                                                        .at("/backup/offSite/last")
                                                        .asString())
                                        .isAfter(running));

                // The machine's first process takes all others with it.
                long first =
                        Long.parseLong(
                                Files.readString(machines.directory().resolve("run/node-1.pid"))
                                        .strip()
                                        .split(" ", 2)[0]);
                ProcessHandle.of(first).orElseThrow().destroyForcibly();
                String restored =
                        succeed(
                                machines,
                                "node-2",
                                "trireme init --restore '"
                                        + url
                                        + "' --recovery-key /etc/recovery.key"
                                        + NO_EVICTION);
                succeed(machines, "node-3", workerJoin(restored));

                await().atMost(LIMIT)
                        .untilAsserted(() ->
                                assertEquals(
                                        "web",
                                        succeed(
                                                machines,
                                                "node-2",
                                                "kubectl exec web -- hostname")));
                assertEquals(before, succeed(machines, "node-2", container));
            }
        }
    }

    private static String workerJoin(String printed) {
        return printed.lines()
                        .map(String::strip)
                        .filter(line -> line.startsWith("trireme join "))
                        .toList()
                        .getLast()
                + NO_EVICTION;
    }

    private static void put(EmptyMachines machines, String machine, String file, String text)
            throws IOException, InterruptedException {
        machines.on(machine).output("sh", "-c", "printf %s \"$1\" >\"$0\"", file, text);
    }

    private static String succeed(EmptyMachines machines, String machine, String commandLine)
            throws IOException, InterruptedException {
        return machines.type(machine, commandLine).requireSuccess().out().strip();
    }
}
