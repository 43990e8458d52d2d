package io.trireme.protection.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.Sha256;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.User;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.node.kubelet.volumecopy.VolumeWork;
import io.trireme.node.kubelet.volumecopy.VolumeWork.Action;
import io.trireme.node.linux.Commands;
import io.trireme.protection.volume.VolumeRequest.Verb;
import io.trireme.protection.volume.VolumeTask.Phase;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Repositories of the real restic: what a node may do to them, and what the servers delete. */
final class RepositoriesIT {
    private static final Duration RETENTION = Duration.ofDays(7);

    @TempDir private Path root;
    private TestVolumes cluster;
    private NodeRoutes routes;

    @BeforeEach
    void createClaim() throws IOException {
        cluster = new TestVolumes(root);
        cluster.node("a", "data");
        cluster.node("b");
        cluster.claim("data", "a");
        routes = new NodeRoutes(cluster.inventory, cluster.bucket, cluster.clock);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private ApiReply call(String node, String method, String path, byte[] body)
            throws InterruptedException {
        var request =
                new ApiRequest(
                        method,
                        path,
                        QueryParameters.EMPTY,
                        HttpHeaders.EMPTY,
                        body,
                        Optional.empty(),
                        "");
        return routes.handle(request, User.of("system:node:" + node, User.NODES));
    }

    private int status(String node, String method, Repository repository, String file, String body)
            throws InterruptedException {
        try {
            String path = VolumeWork.REPOSITORIES + repository.path() + "/" + file;
            return call(node, method, path, body.getBytes(UTF_8)).status();
        } catch (ApiStatusException e) {
            return e.status().code();
        }
    }

    private List<VolumeWork.Assignment> assignments(String node) throws InterruptedException {
        byte[] body =
                ((ApiReply.Full) call(node, "GET", VolumeWork.ASSIGNMENTS, new byte[0])).body();
        return JsonMapper.shared().readValue(body, VolumeWork.Assignments.class).items();
    }

    private VolumeTask beginBackup() throws Exception {
        VolumeTask task =
                cluster.plan(VolumeRequest.of(Verb.BACKUP, "shop", "data")).tasks().getFirst();
        return cluster.step(cluster.state.begin(task).id());
    }

    private static Repository repositoryOf(VolumeTask backup) {
        return backup.part().repository().orElseThrow();
    }

    private String upload(Repository repository) throws Exception {
        Path data = Files.writeString(root.resolve("data"), UUID.randomUUID().toString());
        var environment = Map.of("RESTIC_PASSWORD", repository.password(cluster.bucket.keys()));
        String output =
                new Commands(List.of(), environment, 1 << 20)
                        .run(
                                List.of(
                                        "restic",
                                        "-q",
                                        "--json",
                                        "--no-cache",
                                        "--repo=" + cluster.site.resolve(repository.path()),
                                        "backup",
                                        data.toString()),
                                "",
                                Duration.ofMinutes(2));
        return JsonMapper.shared().readTree(output).path("snapshot_id").asString();
    }

    private void report(String node, VolumeTask task, String snapshot, long ageMillis)
            throws InterruptedException {
        var result =
                new VolumeWork.Result(
                        task.id(),
                        Action.BACK_UP,
                        "",
                        false,
                        Map.of("pvc-data", new VolumeWork.Snapshot(snapshot, 1)),
                        ageMillis);
        call(node, "POST", VolumeWork.RESULTS, JsonMapper.shared().writeValueAsBytes(result));
    }

    private Copy backUp() throws Exception {
        VolumeTask task = beginBackup();
        report("a", task, upload(repositoryOf(task)), 0);
        return cluster.step(task.id()).part().copy().orElseThrow();
    }

    private void maintain() throws Exception {
        try (var maintenance = new CopyMaintenance(cluster.steps, RETENTION)) {
            for (Repository repository : cluster.bucket.records().list().repositories()) {
                maintenance.maintain(repository);
            }
        }
    }

    private Set<String> files(Repository repository, String directory) throws IOException {
        return cluster.bucket.files().listBelow(repository.path() + "/" + directory).keySet();
    }

    @Test
    void backupCannotGoOnInAnotherPlace() throws Exception {
        Repository repository = repositoryOf(beginBackup());
        Path other = Files.createDirectory(root.resolve("other"));
        try (var moved =
                new Bucket(
                        () -> Optional.of(new ArchiveUrl.Directory(other)),
                        Optional::empty,
                        root)) {
            routes = new NodeRoutes(cluster.inventory, moved, cluster.clock);
            String file = "data/" + Sha256.hex("new");

            assertEquals(403, status("a", "POST", repository, file, "new"));
            moved.admit(repository, "an earlier task");
            assertEquals(403, status("a", "POST", repository, file, "new"));

            assertEquals(Set.of("task"), moved.files().listBelow(repository.path() + "/").keySet());
        }
    }

    @Test
    void nodeCanOnlyAppendAndOnlyDuringItsOwnTask() throws Exception {
        VolumeTask task = beginBackup();
        Repository repository = repositoryOf(task);
        String snapshot = upload(repository);
        String id = Sha256.hex("new");

        assertEquals(200, status("a", "POST", repository, "data/" + id, "new"));
        assertEquals(200, status("a", "POST", repository, "locks/" + id, "new"));
        assertEquals(200, status("a", "DELETE", repository, "locks/" + id, ""));
        for (String file : List.of("config", "keys/" + id, "snapshots/" + snapshot)) {
            assertEquals(403, status("a", "POST", repository, file, "new"), file);
        }
        for (String file : List.of("config", "data/" + id, "snapshots/" + snapshot)) {
            assertEquals(403, status("a", "DELETE", repository, file, ""), file);
        }
        assertEquals(404, status("a", "GET", repository, "../../records/", ""));
        var other =
                new Repository(
                        repository.archive(), "pvc-other", repository.keyId(), repository.holder());
        assertEquals(403, status("a", "GET", other, "keys/", ""));
        assertEquals(403, status("b", "GET", repository, "keys/", ""));
        assertEquals(List.of(), assignments("b"));
        assertEquals(
                repository.password(cluster.bucket.keys()),
                assignments("a").getFirst().volumes().getFirst().password());

        report("b", task, snapshot, 0);
        assertEquals(Phase.BACK_UP, cluster.task(task.id()).phase());
        cluster.now = cluster.now.plusSeconds(60);
        report("a", task, snapshot, Duration.ofDays(30).toMillis());

        assertEquals(task.changed(), cluster.step(task.id()).part().copy().orElseThrow().time());
        assertEquals(403, status("a", "GET", repository, "keys/", ""));

        var restore =
                new VolumeRequest(Verb.RESTORE, "shop", "data", "b", "", Optional.empty(), "");
        cluster.state.begin(cluster.plan(restore).tasks().getFirst());
        assertEquals(200, status("b", "GET", repository, "keys/", ""));
        assertEquals(403, status("b", "POST", repository, "data/" + id, "new"));
    }

    @Test
    void snapshotThatIsNotThereIsNoCopy() throws Exception {
        VolumeTask task = beginBackup();
        report("a", task, Sha256.hex("invented"), 0);

        assertThrows(NoSuchFileException.class, () -> cluster.step(task.id()));
        assertEquals(List.of(), cluster.claims().getFirst().copies());
    }

    @Test
    void newKeyOrNodeStartsARepositoryAndTheOldOneExpiresWithItsCopies() throws Exception {
        Copy first = backUp();
        RecoveryKeys.replace(cluster.pki, RecoveryKey.generate());
        cluster.now = cluster.now.plus(Duration.ofDays(1));
        Copy second = backUp();
        cluster.node("a", "data").withObject("/metadata").put("uid", "another machine");
        cluster.now = cluster.now.plus(RETENTION);
        Copy third = backUp();
        Copy fourth = backUp();
        upload(fourth.repository());

        maintain();

        assertEquals(3, Stream.of(first, second, third).map(Copy::repository).distinct().count());
        assertEquals(
                Set.of(second, third, fourth), Set.copyOf(cluster.claims().getFirst().copies()));
        assertEquals(Set.of(), files(first.repository(), ""));
        assertEquals(
                Set.of(third.snapshot(), fourth.snapshot()),
                files(fourth.repository(), "snapshots/"));
        assertEquals(List.of(), cluster.state.failedChecks());
    }

    @Test
    void onlyCopyOutlivesAnyTimeAndItsClaimByTheRetention() throws Exception {
        Copy copy = backUp();
        cluster.now = cluster.now.plus(Duration.ofDays(1000));
        cluster.remove("persistentvolumes", "pvc-data");
        maintain();
        assertEquals(List.of(copy), cluster.bucket.records().list().copies());

        cluster.now = cluster.now.plus(RETENTION).plusSeconds(1);
        maintain();

        assertEquals(
                Set.of(), cluster.bucket.files().listBelow(TestVolumes.ARCHIVE + "/").keySet());
    }

    @Test
    void checkFindsMissingData() throws Exception {
        Repository repository = backUp().repository();
        for (String pack : files(repository, "data/")) {
            cluster.bucket.files().delete(repository.path() + "/data/" + pack);
        }

        maintain();

        assertEquals(
                List.of(repository),
                cluster.state.failedChecks().stream().map(VolumeState.Check::repository).toList());
    }
}
