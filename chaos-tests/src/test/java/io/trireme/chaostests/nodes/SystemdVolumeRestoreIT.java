package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Three machines with a PostgreSQL are wiped. The bucket and the recovery key bring both back. */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("systemd")
@Tag("root")
final class SystemdVolumeRestoreIT {
    private static final List<String> OLD = SystemdMachines.NAMES;

    @TempDir private Path directory;
    private SystemdMachines machines;
    private Minio bucket;
    private Path image;

    @Test
    void initRestoreAndTwoJoinsBringBackEveryRowOfTheCopy() throws Exception {
        image = HostImages.postgresql(directory);
        try (var opened = SystemdMachines.open();
                var minio = new Minio(opened.onLan(), directory, SystemdMachines.GATEWAY)) {
            machines = opened;
            bucket = minio;
            try {
                loseEverythingAndRestore(bucket.urlOnMachines());
            } finally {
                machines.copyJournals(Path.of("target", "systemd-logs", "volume-restore"));
            }
        }
    }

    private void loseEverythingAndRestore(String url) throws Exception {
        String first = OLD.getFirst();
        create(OLD);
        init(OLD, "--set 'archive-url=" + url + "'");
        succeed(first, "kubectl apply -f /opt/trireme/share/examples/postgresql.yaml");
        awaitRows(
                first,
                "create table rows (id int primary key); insert into rows select generate_series(1, 100000);",
                "100000");
        succeed(first, "trireme volume backup data-postgresql-0");
        String key = succeed(first, "cat /etc/trireme/pki/recovery.key");
        await().until(() ->
                machines.type(
                                first,
                                "trireme backup verify --recovery-key /etc/trireme/pki/recovery.key")
                        .out()
                        .contains("has a complete copy"));
        SystemdInstallIT.atOnce(OLD, machines::destroy);

        // One name returns, and the others do not.
        List<String> fresh = List.of("machine-4", "machine-5", OLD.getLast());
        create(fresh);
        Files.writeString(machines.file("machine-4", "/recovery.key"), key);
        String restored =
                init(
                        fresh.subList(0, 2),
                        "--restore '" + url + "' --recovery-key /recovery.key --nodes-lost");
        succeed("machine-4", "kubectl delete node " + String.join(" ", OLD));
        succeed(fresh.getLast(), Procedure.joinLines(restored).getFirst() + InstallIT.NO_EVICTION);

        assertTrue(restored.contains("default/data-postgresql-0 gets its copy"), restored);
        awaitRows("machine-4", "", "100000");
        awaitRows("machine-4", "insert into rows values (0);", "100001");
        succeed("machine-4", inPod("pg_amcheck --install-missing --heapallindexed postgres"));
        succeed("machine-4", "trireme volume backup data-postgresql-0");
    }

    private void create(List<String> names) throws Exception {
        var _ = SystemdInstallIT.install(machines, names);
        for (String machine : names) {
            bucket.provide(machines, machine);
            HostImages.provide(machines, machine, image);
        }
    }

    /** Returns the output of {@code init}. */
    private String init(List<String> names, String options) throws Exception {
        String output =
                succeed(names.getFirst(), "trireme init " + options + InstallIT.NO_EVICTION);
        String join = Procedure.joinLines(output).getFirst() + InstallIT.NO_EVICTION;
        SystemdInstallIT.atOnce(names.subList(1, names.size()), machine -> succeed(machine, join));
        return output;
    }

    private void awaitRows(String machine, String statements, String count) {
        String query = inPod("psql -XAtq -c \"" + statements + " select count(*) from rows\"");
        await().atMost(Duration.ofMinutes(5))
                .untilAsserted(() -> assertEquals(count, succeed(machine, query)));
    }

    private static String inPod(String command) {
        return "kubectl exec postgresql-0 -- " + command;
    }

    private String succeed(String machine, String commandLine)
            throws IOException, InterruptedException {
        return machines.type(machine, commandLine).requireSuccess().out().strip();
    }
}
