package io.trireme.chaostests.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.machines.Network;
import io.trireme.chaostests.machines.StoreCluster;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Patroni on a machine of its own, which keeps its leader lock through the JSON gateway. */
@Tag("add-ons")
@Tag("root")
final class PatroniOnEtcdIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** Longer than Patroni's {@code ttl} of 30 s, after which a replica would take the lock. */
    private static final Duration BEYOND_TTL = Duration.ofSeconds(35);

    private static final int PRIMARY = 5432;
    private static final int REPLICA = 5433;

    @TempDir private Path servers;
    @TempDir private Path home;
    private List<String> clientMachine;
    private Path postgres;

    @Test
    void primarySurvivesTheRaftLeaderAndIsReplacedWhenItDies() throws Exception {
        try (var versions = Files.list(Path.of("/usr/lib/postgresql"))) {
            postgres = versions.max(Comparator.naturalOrder()).orElseThrow().resolve("bin");
        }
        try (var cluster =
                StoreCluster.prepare(servers.resolve("cluster"), 3, Network.NAMESPACES)) {
            startServers(cluster);
            clientMachine = cluster.addClientMachine();
            createUser(cluster.access());
            String leader = cluster.requireLeader();
            // Each knows only the leader, and must find the others in the member list.
            String host = cluster.host(leader);
            try (var primary = patroni(PRIMARY, host, "cert: patroni.crt")) {
                await(primary, () -> sql(PRIMARY, "create table rows as select 1").success());
                try (var replica =
                        patroni(
                                REPLICA,
                                host,
                                "cert: guest.crt, username: patroni, password: secret")) {
                    await(replica, () -> sql(REPLICA, "table rows").success());
                    // A demotion restarts PostgreSQL, even if it takes the lock again.
                    String identity = "select pg_is_in_recovery(), pg_postmaster_start_time()";
                    String before = sql(PRIMARY, identity).requireSuccess().out();
                    assertEquals(leader, cluster.requireLeader());

                    cluster.kill(leader);

                    Awaitility.await().atMost(LIMIT).during(BEYOND_TTL).until(primary::alive);
                    assertEquals(before, sql(PRIMARY, identity).requireSuccess().out());
                    assertEquals("t", sql(REPLICA, "select pg_is_in_recovery()").out().strip());
                    sql(PRIMARY, "insert into rows values (2)").requireSuccess();
                    await(replica, () -> sql(REPLICA, "table rows").out().contains("2"));

                    run("kill -KILL " + primary.pid());

                    await(replica, () -> sql(REPLICA, "insert into rows values (3)").success());
                    assertEquals("1\n2\n3", sql(REPLICA, "table rows order by 1").out().strip());
                }
            }
        }
    }

    private static void startServers(StoreCluster cluster) throws Exception {
        var members = new StringBuilder("etcd-members:\n");
        for (String server : cluster.servers()) {
            members.append("  %s: %s:2379\n".formatted(server, cluster.host(server)));
        }
        for (String server : cluster.servers()) {
            Files.writeString(
                    cluster.folder(server).resolve("server.yaml"),
                    members,
                    StandardOpenOption.APPEND);
            cluster.start(server, "--etcd-bind=0.0.0.0:2379");
        }
        cluster.awaitReady(cluster.servers());
    }

    /** The user {@code patroni} may use only its own keys, and {@code guest} is no user. */
    private void createUser(EtcdAccess access) throws Exception {
        for (String command :
                List.of(
                        "user add root --no-password",
                        "user grant-role root root",
                        "user add patroni:secret",
                        "role add patroni",
                        "role grant-permission patroni --prefix readwrite /service/",
                        "user grant-role patroni patroni",
                        "auth enable")) {
            run(
                    "etcdctl --dial-timeout=30s --command-timeout=30s --endpoints=%s --cacert=%s --cert=%s --key=%s %s"
                            .formatted(
                                    access.doors().get("server-1"),
                                    access.ca(),
                                    access.certificate(),
                                    access.key(),
                                    command));
        }
        Files.copy(access.ca(), home.resolve("ca.crt"));
        run("openssl genrsa -out " + home.resolve("client.key"));
        for (String name : List.of("patroni", "guest")) {
            run(
                    "openssl req -x509 -subj /CN=%s -addext basicConstraints=CA:FALSE -key %s -CA %s -CAkey %s -out %s"
                            .formatted(
                                    name,
                                    home.resolve("client.key"),
                                    access.ca(),
                                    access.ca().resolveSibling("etcd-ca.key"),
                                    home.resolve(name + ".crt")));
        }
        run("chown -R nobody " + home);
    }

    /** PostgreSQL dies with the returned process, which owns its PID namespace. */
    private RunningCommand patroni(int port, String host, String credentials) throws IOException {
        Path configuration =
                Files.writeString(
                        home.resolve(port + ".yaml"),
                        """
                        scope: db
                        name: db-%1$d
                        etcd3: {hosts: '%2$s:2379', protocol: https, cacert: ca.crt, key: client.key, %3$s}
                        restapi: {listen: '127.0.0.1:1%1$d'}
                        watchdog: {mode: 'off'}
                        bootstrap:
                          dcs: {loop_wait: 2, postgresql: {parameters: {shared_buffers: 16MB}}}
                          initdb: [no-sync]
                        postgresql:
                          listen: '127.0.0.1:%1$d'
                          data_dir: %4$s/%1$d
                          bin_dir: %5$s
                          pgpass: %4$s/%1$d.pgpass
                          parameters: {unix_socket_directories: %4$s, dynamic_shared_memory_type: mmap}
                          basebackup: {checkpoint: fast}
                          pg_hba: [local all all trust, host all all all trust, host replication all all trust]
                          authentication: {superuser: {username: postgres}, replication: {username: standby, password: standby}}
                        """
                                .formatted(port, host, credentials, home, postgres));
        return RunningCommand.start(
                onClientMachine(
                        "unshare --pid --ipc --fork --kill-child --mount-proc --wd=%s setpriv --reuid=65534 --regid=65534 --clear-groups --pdeathsig=KILL /usr/bin/python3 /usr/bin/patroni %s"
                                .formatted(home, configuration)
                                .split(" ")),
                Map.of(),
                "");
    }

    private Result sql(int port, String statement) throws IOException, InterruptedException {
        return execute(
                onClientMachine(
                        postgres.resolve("psql").toString(),
                        "--no-psqlrc",
                        "--tuples-only",
                        "--no-align",
                        "--host=127.0.0.1",
                        "--port=" + port,
                        "--username=postgres",
                        "--command=" + statement));
    }

    private List<String> onClientMachine(String... command) {
        return Stream.concat(clientMachine.stream(), Stream.of(command)).toList();
    }

    private static void run(String words) throws IOException, InterruptedException {
        execute(List.of(words.split(" "))).requireSuccess();
    }

    private static Result execute(List<String> command) throws IOException, InterruptedException {
        try (var running = RunningCommand.start(command, Map.of(), "")) {
            return running.await(LIMIT);
        }
    }

    /** A failure shows Patroni's log. */
    private static void await(RunningCommand patroni, Callable<Boolean> condition)
            throws InterruptedException {
        try {
            Awaitility.await()
                    .atMost(LIMIT)
                    .pollInterval(Duration.ofSeconds(1))
                    .failFast(() -> !patroni.alive())
                    .until(condition);
        } catch (ConditionTimeoutException | TerminalFailureException e) {
            patroni.close();
            throw new AssertionError(patroni.await(LIMIT).describe(), e);
        }
    }
}
