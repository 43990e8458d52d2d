package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCommand;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * Copies of a PostgreSQL under pgbench. {@code -Dvolume.copies} sets their number, and {@code
 * -Dpgbench.scale=64} makes the database 1 GiB. It prints how long each step took.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("add-ons")
@Tag("root")
final class PostgresqlCopiesIT {
    private static final String POD = "postgresql-0";
    private static final String CLAIM = "data-postgresql-0";
    private static final int COPIES = Integer.getInteger("volume.copies", 20);
    private static final int SCALE = Integer.getInteger("pgbench.scale", 2);

    /** Recovers the database in a directory, checks it, and prints the number of its transfers. */
    private static final String CHECK =
            """
            cd "$0" && rm -f pg/postmaster.pid && PATH=$1:$PATH && export PGHOST=$(mktemp -d) PGUSER=postgres
            chown 65534 "$PGHOST"
            as_owner() { setpriv --reuid=65534 --regid=65534 --clear-groups "$@"; }
            trap 'as_owner pg_ctl -s -D pg -m immediate stop; rm -r "$PGHOST"' EXIT
            as_owner pg_ctl -s -D pg -l log -w -t 300 -o "-c listen_addresses= -k $PGHOST -c fsync=off" start
            pg_amcheck --install-missing --heapallindexed postgres
            psql -XAtc "select count(*) from pgbench_history having coalesce(sum(delta), 0) = all (
              select sum(abalance) from pgbench_accounts union select sum(tbalance) from pgbench_tellers
              union select sum(bbalance) from pgbench_branches)" | grep .
            """;

    @TempDir private static Path root;
    private static Path archive;
    private static RealNodes nodes;
    private static TestNamespace namespace;
    private static Psql psql;
    private static String programs;

    @BeforeAll
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    static void startDatabase() throws Exception {
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        archive = Files.createDirectory(root.resolve("archive"));
        nodes = RealNodes.up(3, 2, "--set=archive-url=" + archive);
        namespace = TestNamespace.create(nodes);
        psql = Psql.of(nodes);
        programs = Path.of(psql.program()).getParent().toString();
        AddOns.apply(namespace, "postgresql-local.yaml", Map.of("HOST_ROOT", ""));
        namespace.awaitReady(POD);
        namespace.kubectl("annotate", "pvc", CLAIM, "trireme.io/backup-interval=off");
        try (var fill = pgbench("--initialize", "--quiet", "--scale=" + SCALE)) {
            fill.await(Duration.ofMinutes(15)).requireSuccess();
        }
    }

    @AfterAll
    static void stop() throws Exception {
        if (nodes != null) {
            try (var running = nodes) {
                running.cluster().copyLogs(Path.of("target/cluster-logs/PostgresqlCopiesIT"));
            }
        }
    }

    private static RunningCommand pgbench(String... options) throws IOException {
        var command =
                new ArrayList<>(
                        List.of(
                                programs + "/pgbench",
                                "--host=" + namespace.pod(POD).getStatus().getPodIP(),
                                "--username=postgres"));
        command.addAll(List.of(options));
        command.add("postgres");
        return nodes.onGateway().start(command.toArray(String[]::new));
    }

    private static RunningCommand load() throws IOException {
        return pgbench("--no-vacuum", "--client=4", "--rate=300", "--time=3600");
    }

    private static String query(String statement) {
        return await().until(
                        () -> psql.run(namespace.client().pods().withName(POD).get(), statement),
                        Optional::isPresent)
                .orElseThrow()
                .getFirst();
    }

    private static long transfers() {
        return Long.parseLong(query("select count(*) from pgbench_history"));
    }

    private static double longestPauseSeconds(String since) {
        return Double.parseDouble(
                query(
                        "select extract(epoch from max(gap)) from (select mtime - lag(mtime) over (order by mtime) gap from pgbench_history where mtime > '%s') gaps"
                                .formatted(since)));
    }

    private static Result volume(String verb, String... options) throws Exception {
        var all = new ArrayList<>(List.of(CLAIM, "--namespace=" + namespace.name()));
        all.addAll(List.of(options));
        return nodes.cluster()
                .trireme("volume " + verb, all.toArray(String[]::new))
                .requireSuccess();
    }

    private static JsonNode claim() throws Exception {
        return JsonMapper.shared().readTree(volume("list", "--output=json").out()).at("/items/0");
    }

    private static Path directory() throws Exception {
        JsonNode claim = claim();
        return nodes.file(
                claim.path("node").asString(),
                "/var/lib/trireme-volumes/" + claim.path("volume").asString());
    }

    private static Result check(Path data) throws Exception {
        try {
            return Programs.HOST.run("sh", "-ec", CHECK, data.toString(), programs);
        } finally {
            Programs.HOST.output("rm", "-rf", data.toString());
        }
    }

    private static double secondsOf(Callable<?> work) throws Exception {
        long began = System.nanoTime();
        work.call();
        return (System.nanoTime() - began) / 1e9;
    }

    @Test
    @Order(1)
    void everyCopyRecoversWithAllEarlierCommits() throws Exception {
        var committed = new ArrayList<Long>();
        try (var _ = load()) {
            await().until(() -> transfers() > 0);
            String began = query("select localtimestamp");
            for (int i = 0; i < COPIES; i++) {
                committed.add(transfers());
                System.out.printf("backup: %.1f s%n", secondsOf(() -> volume("backup")));
            }
            System.out.printf(
                    "longest pause of transactions: %.2f s%n", longestPauseSeconds(began));
            System.out.printf(
                    "first backup by restic alone: %.1f s%n",
                    secondsOf(PostgresqlCopiesIT::backUpAlone));
        }

        var restic = new StockRestic(archive, nodes.cluster().folder().resolve("pki/recovery.key"));
        JsonNode copies = claim().path("copies");
        assertEquals(COPIES, copies.size());
        Path target = Files.createDirectory(root.resolve("restored"));
        for (int i = 0; i < COPIES; i++) {
            JsonNode copy = copies.get(i);
            System.out.printf(
                    "restore by restic alone: %.1f s%n",
                    secondsOf(() -> restic.restore(copy, target)));
            long restored =
                    Long.parseLong(check(target.resolve("data")).requireSuccess().out().strip());
            assertTrue(restored >= committed.get(i), restored + " of " + committed.get(i));
        }
        assertEquals(
                List.of(),
                namespace.events(POD).stream()
                        .filter(event -> event.contains("timed out"))
                        .toList());
        System.out.printf("restore: %.1f s%n", secondsOf(() -> volume("restore", "--as=copy")));
        namespace.kubectl("delete", "pvc", "copy");
    }

    /** Files vanish meanwhile, for which restic exits with 3. */
    private static String backUpAlone() throws Exception {
        return Programs.HOST.output(
                "sh",
                "-ec",
                """
                export RESTIC_PASSWORD=test RESTIC_REPOSITORY=$1
                cd "$0" && restic -q --no-cache init && { restic -q --no-cache backup . || [ $? = 3 ]; }
                """,
                directory().toString(),
                root.resolve("alone").toString());
    }

    @Test
    @Order(2)
    void checkFindsACopyThatWasTakenWithoutAPause() throws Exception {
        Path copy = root.resolve("unpaused");
        String directory = directory().toString();
        try (var _ = load()) {
            Programs.HOST.run("cp", "-a", directory, copy.toString());
            long before = transfers();
            await().until(() -> transfers() > before + 100);
            query("checkpoint; select 1");
            // A slower copy reaches the tables only now.
            Programs.HOST.run("cp", "-a", directory + "/pg/base", copy + "/pg/");
        }

        Result result = check(copy);

        assertFalse(result.success(), result::describe);
    }

    @Test
    @Order(3)
    void moveKeepsEveryCommit() throws Exception {
        String target = claim().path("node").asString().equals("node-1") ? "node-2" : "node-1";
        String began = query("select localtimestamp");
        long before = transfers();
        long committed;
        try (var _ = load()) {
            committed = await().until(PostgresqlCopiesIT::transfers, count -> count > before);
            volume("move", "--to=" + target);
        }
        long moved = transfers();
        try (var _ = load()) {
            await().until(() -> transfers() > moved);
        }

        assertTrue(moved >= committed);
        assertEquals(target, namespace.pod(POD).getSpec().getNodeName());
        System.out.printf("down during the move: %.1f s%n", longestPauseSeconds(began));
    }

    @Test
    @Order(4)
    void backupSurvivesTheLossOfItsAgentAndOfEachServer() throws Exception {
        var victims = new ArrayList<>(nodes.cluster().servers());
        victims.add(claim().path("node").asString() + "-agent");
        for (String victim : victims) {
            int before = claim().path("copies").size();
            volume("backup", "--no-wait");
            await().until(() -> !claim().at("/task/phase").asString().equals("PREPARE"));

            nodes.cluster().kill(victim);
            assertEquals("1", query("select 1"));
            nodes.cluster().restart();

            await().until(() -> claim().at("/task/phase").asString().matches("DONE|FAILED"));
            assertEquals(
                    before + 1, claim().path("copies").size(), claim().path("task").toString());
        }
        Path volumes = directory().getParent();
        await().until(() ->
                !Programs.HOST.output("ls", "-A", volumes.toString()).contains(".work-"));
    }
}
