package io.trireme.chaostests.nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaostests.cluster.RunningCommand;

import org.awaitility.core.ConditionFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * PostgreSQL on ext4 on an RBD image, with a client that inserts rows on whichever worker answers.
 */
final class RbdDatabase {
    private static final String CREATE =
            """
            cd "$(mktemp -d)"; chmod 755 .
            install -d -o nobody files
            runuser -u nobody -- /usr/lib/postgresql/17/bin/initdb --no-sync --no-locale --data-checksums --auth=trust --username=postgres files/pg
            echo 'host all all all trust' >>files/pg/pg_hba.conf
            echo 'create table rows (id uuid primary key default gen_random_uuid())' |
              runuser -u nobody -- /usr/lib/postgresql/17/bin/postgres --single -D files/pg postgres
            printf %4096s >files/marker
            mkfs.ext4 -q -b 4096 -d files image 512M
            # With the feature exclusive-lock, which Rook's example class lacks, Ceph would blocklist the old node.
            rbd import --no-progress --image-feature layering image IMAGE\
            """;

    /** Prints each row once it is committed. */
    private static final String CLIENT =
            """
            while sleep 0.5; do
              printf %s "insert into rows default values
                returning concat_ws(' ', id, current_setting('cluster_name'), pg_postmaster_start_time()) \\watch 0.2" |
                /usr/lib/postgresql/17/bin/psql -XqtA 'host=HOST user=postgres connect_timeout=2 keepalives_idle=2 tcp_user_timeout=9000'
            done 2>/dev/null &
            """;

    private static final String MARKER = "$(findmnt -nfo TARGET /dev/rbd0)/marker";

    /** One run of PostgreSQL. */
    record Instance(String node, String podUid, String started) {}

    private record Commit(String row, Instance instance) {}

    private final CephCluster cluster;
    private final String image;
    private final RunningCommand client;

    private RbdDatabase(CephCluster cluster, String image, RunningCommand client) {
        this.cluster = cluster;
        this.image = image;
        this.client = client;
    }

    static RbdDatabase create(CephCluster cluster, String image)
            throws IOException, InterruptedException {
        cluster.succeed(CREATE.replace("IMAGE", image));
        String manifest = Files.readString(SystemdMachines.SCRIPTS.resolve("rbd-postgresql.yaml"));
        cluster.create(manifest.replace("IMAGE", image));
        String clients =
                cluster.workers().stream()
                        .map(worker -> CLIENT.replace("HOST", worker.address()))
                        .collect(Collectors.joining());
        return new RbdDatabase(cluster, image, cluster.startAtGateway(clients + "wait"));
    }

    /** Awaitility for conditions that cost a process, on machines that are slow. */
    static ConditionFactory await() {
        return TestNamespace.await()
                .atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofSeconds(2));
    }

    private List<Commit> commits() {
        return client.lines().stream()
                .filter(line -> !line.isEmpty())
                .map(line -> line.split(" ", 4))
                .map(words -> new Commit(words[0], new Instance(words[1], words[2], words[3])))
                .toList();
    }

    int rows() {
        return commits().size();
    }

    /** Waits for a new commit by such an instance. */
    Instance awaitCommit(Predicate<Instance> wanted) {
        int before = rows();
        return await().pollInterval(Duration.ofMillis(200))
                .until(
                        () ->
                                commits().stream()
                                        .skip(before)
                                        .map(Commit::instance)
                                        .filter(wanted)
                                        .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    Instance awaitCommit() {
        return awaitCommit(_ -> true);
    }

    /** Overwrites a block of the volume with the worker's name, but only in the page cache. */
    void dirtyMarker(UmlMachine worker) throws IOException, InterruptedException {
        worker.succeed(
                "printf %4096s "
                        + worker.name()
                        + " | dd bs=4096 iflag=fullblock conv=notrunc,nocreat of="
                        + MARKER);
    }

    void writeMarker(UmlMachine worker) throws IOException, InterruptedException {
        dirtyMarker(worker);
        worker.succeed("sync " + MARKER);
    }

    /** The name of the worker whose write of that block reached Ceph last. */
    String readMarker(UmlMachine worker) throws IOException, InterruptedException {
        return worker.succeed("dd bs=4096 iflag=direct status=none if=" + MARKER);
    }

    void assertNoRowLostAndNoOverlap() throws IOException, InterruptedException {
        List<Commit> commits = commits();
        var stored = Set.copyOf(runClient("psql -XtA -c 'select id from rows'").lines().toList());
        assertEquals(
                List.of(),
                commits.stream().filter(commit -> !stored.contains(commit.row())).toList(),
                "lost rows");
        var turns = new ArrayList<Instance>();
        for (Commit commit : commits) {
            if (turns.isEmpty() || !turns.getLast().equals(commit.instance())) {
                turns.add(commit.instance());
            }
        }
        assertEquals(
                turns.stream().distinct().toList(),
                turns,
                "an instance committed after its successor");
    }

    /** Runs pg_amcheck, stops the database, and runs fsck on what Ceph has. */
    void stopAndCheck() throws IOException, InterruptedException {
        assertNoRowLostAndNoOverlap();
        runClient("pg_amcheck --install-missing --heapallindexed --parent-check postgres");
        stop();
        System.out.println(
                cluster.succeed(
                        "rbd export --no-progress %1$s /root/%1$s; fsck.ext4 -fn /root/%1$s"
                                .formatted(image)));
    }

    private String runClient(String command) throws IOException, InterruptedException {
        return cluster.succeed(
                "PGUSER=postgres PGHOST=%s /usr/lib/postgresql/17/bin/%s"
                        .formatted(SystemdMachines.address(awaitCommit().node()), command));
    }

    void stop() throws IOException, InterruptedException {
        client.close();
        cluster.succeed(
                "kubectl delete --ignore-not-found --cascade=foreground statefulset " + image);
        cluster.workers().forEach(RbdDatabase::awaitUnmapped);
    }

    static void awaitUnmapped(UmlMachine worker) {
        await().until(() -> worker.type("test ! -e /sys/block/rbd0").success());
    }
}
