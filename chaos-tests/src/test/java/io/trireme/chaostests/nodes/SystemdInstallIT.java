package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.SystemdMachines.NAMES;
import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * The .deb that {@code -Dinstall.deb} names, on three machines with systemd, and containerd with
 * the systemd cgroup driver. Each test builds on the one before.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("systemd")
@Tag("root")
final class SystemdInstallIT {
    private static final String FIRST = "machine-1";
    private static final String SECOND = "machine-2";
    private static final String THIRD = "machine-3";

    /** A machine that leaves would keep its backups. */
    private static final String OPTIONS =
            InstallIT.NO_EVICTION + " --timeout=10m --set=backup-interval=0";

    /** The machines reach no registry, and may change neither OOM scores nor AppArmor profiles. */
    static final String CONTAINERD =
            """
            version = 2
            [plugins."io.containerd.grpc.v1.cri"]
            sandbox_image = "localhost/trireme/pause:1"
            restrict_oom_score_adj = true
            disable_apparmor = true
            cni = { bin_dir = "/usr/lib/cni" }
            [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
            runtime_type = "io.containerd.runc.v2"
            options = { SystemdCgroup = true }
            """;

    /** Each start of the container adds a line to its local volume, which it serves. */
    static final String APPLICATION =
            """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: db, labels: {app: db}}
            spec:
              nodeSelector: {kubernetes.io/hostname: machine-2}
              terminationGracePeriodSeconds: 1
              containers:
              - name: main
                image: localhost/trireme/busybox:1
                command: [sh, -c, 'echo started >>/data/starts; trap exit TERM; httpd -f -h /data & wait']
                resources: {limits: {memory: 64Mi}}
                volumeMounts: [{name: data, mountPath: /data}]
              volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: db}
            spec: {selector: {app: db}, clusterIP: 10.96.7.7, ports: [{port: 80}]}
            """;

    private static SystemdMachines machines;

    interface Step {
        void runOn(String machine) throws Exception;
    }

    @BeforeAll
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    static void installThePackage() throws Exception {
        machines = SystemdMachines.open();
        var _ = install(machines);
    }

    /** Boots the machines, installs the package on them, and returns its file. */
    static Path install(SystemdMachines machines) throws Exception {
        return install(machines, NAMES);
    }

    static Path install(SystemdMachines machines, List<String> names) throws Exception {
        return install(machines, names, SystemdMachines.requireDebian());
    }

    static Path install(SystemdMachines machines, List<String> names, Path debian)
            throws Exception {
        String deb = System.getProperty("install.deb");
        assertNotNull(deb, "run `./trireme package deb`, and pass its file as -Dinstall.deb");

        atOnce(
                names,
                machine -> {
                    machines.create(machine, debian);
                    Files.copy(Path.of(deb), machines.file(machine, "/opt/trireme.deb"));
                    // runc recommends criu, which would bring Python along.
                    machines.type(
                                    machine,
                                    "DEBIAN_FRONTEND=noninteractive apt-get install -y /opt/trireme.deb criu-")
                            .requireSuccess();
                    configureContainerd(machines, machine);
                });
        return Path.of(deb);
    }

    static void configureContainerd(SystemdMachines machines, String machine)
            throws IOException, InterruptedException {
        Files.writeString(machines.file(machine, "/etc/containerd/config.toml"), CONTAINERD);
        machines.type(machine, "systemctl restart containerd").requireSuccess();
    }

    static void initAndJoin(SystemdMachines machines) throws Exception {
        var _ = initAndJoin(machines, "trireme init", OPTIONS);
    }

    /** Returns the command line with which the other servers have joined. */
    static String initAndJoin(SystemdMachines machines, String init, String options)
            throws Exception {
        String join =
                machines.type(FIRST, init + options)
                        .requireSuccess()
                        .out()
                        .lines()
                        .map(String::strip)
                        .filter(line -> line.startsWith("trireme join "))
                        .findFirst()
                        .orElseThrow();
        atOnce(
                List.of(SECOND, THIRD),
                machine -> machines.type(machine, join + options).requireSuccess());
        return join + options;
    }

    @AfterAll
    static void powerOff() throws Exception {
        if (machines != null) {
            try (var running = machines) {
                running.copyJournals(Path.of("target", "systemd-logs"));
            }
        }
    }

    @Test
    @Order(1)
    void initAndTwoJoinsEnableAndStartTheUnits() throws Exception {
        assertEquals("disabled inactive disabled inactive", unitStates(FIRST));

        succeed(FIRST, "mkdir /srv/disk; ln -sT /srv/disk /var/lib/trireme");
        var linked = machines.type(FIRST, "trireme init" + OPTIONS);
        assertEquals(78, linked.exit(), linked::describe);
        assertTrue(linked.err().contains("/srv/disk /var/lib/trireme none bind"), linked::describe);
        succeed(FIRST, "rm /var/lib/trireme");

        initAndJoin(machines);

        for (String machine : NAMES) {
            assertEquals("enabled active enabled active", unitStates(machine), machine);
            assertEquals(
                    "trireme",
                    succeed(
                            machine,
                            "stat -c %U /proc/$(systemctl show -P MainPID trireme-server)"));
        }
    }

    @Test
    @Order(2)
    void checkPassesOnEveryNode() throws Exception {
        String table = succeed(FIRST, "trireme check --timeout=5m");

        for (String machine : NAMES) {
            assertTrue(
                    table.lines().anyMatch(row -> row.strip().matches(machine + "( +ok)+")), table);
        }
    }

    @Test
    @Order(3)
    void podKeepsRunningWithItsLimitAfterADaemonReloadAndARestartOfTheAgent() throws Exception {
        Files.writeString(machines.file(FIRST, "/root/db.yaml"), APPLICATION);
        succeed(FIRST, "kubectl apply -f /root/db.yaml");
        awaitStarts(1);
        String uid = succeed(FIRST, "kubectl get pod db -o jsonpath={.metadata.uid}");

        succeed(SECOND, "systemctl daemon-reload; systemctl restart trireme-agent");

        await().untilAsserted(
                        () -> assertEquals("db", succeed(FIRST, "kubectl exec db -- hostname")));
        awaitStarts(1);
        assertEquals(
                String.valueOf(64 << 20),
                succeed(
                        SECOND,
                        """
                        find /sys/fs/cgroup -path '*pod%s.slice/memory.*' \
                        '(' -name memory.max -o -name memory.limit_in_bytes ')' -exec cat {} +\
                        """
                                .formatted(uid.replace('-', '_'))));
    }

    @Test
    @Order(4)
    void rebootedMachineReturnsWithItsServerItsPodAndItsVolume() throws Exception {
        machines.reboot(SECOND);

        assertEquals("enabled active enabled active", unitStates(SECOND));
        awaitStarts(2);
        await().untilAsserted(() -> succeed(SECOND, "trireme status --timeout=60s"));
        succeed(SECOND, "trireme check --timeout=5m --node=" + SECOND);
    }

    @Test
    @Order(5)
    void oneCommandAddsACertificateNameOnEveryServer() throws Exception {
        succeed(FIRST, "trireme config set tls-san=k8s.example.org --yes");

        for (String machine : NAMES) {
            succeed(machine, "kubectl --tls-server-name=k8s.example.org get --raw /livez");
        }
    }

    @Test
    @Order(6)
    void runnerRenewsTheKubeconfigAfterADiskWasMounted() throws Exception {
        succeed(
                THIRD,
                """
                systemctl stop trireme-server
                cp -a /var/lib/trireme /srv/disk
                mount --bind /srv/disk /var/lib/trireme
                systemctl start trireme-server
                runuser -u trireme -- trireme certificates renew --config /etc/trireme/server.yaml\
                """);

        await().untilAsserted(() ->
                succeed(THIRD, "grep -qF $(base64 -w0 /etc/trireme/pki/admin.crt) $KUBECONFIG"));
        await().untilAsserted(
                        () -> succeed(THIRD, "kubectl get nodes; trireme status --timeout=60s"));
    }

    @Test
    @Order(7)
    void machineThatLeavesKeepsOnlyItsVolumes() throws Exception {
        succeed(SECOND, "trireme leave --delete-unmanaged-pods");

        assertEquals("disabled inactive disabled inactive", unitStates(SECOND));
        assertEquals("/var/lib/trireme-volumes", succeed(SECOND, "set +e\n" + InstallIT.LEFTOVERS));
        assertEquals("", succeed(SECOND, "systemctl list-units --no-legend 'kubepods*'"));
        assertEquals("node/machine-1\nnode/machine-3", succeed(FIRST, "kubectl get nodes -o name"));
        await().untilAsserted(() -> succeed(FIRST, "trireme status --timeout=60s"));
        succeed(SECOND, "apt-get purge -y trireme; test ! -e /opt/trireme");
    }

    /** Asks the pod through its Service, from another machine. */
    private static void awaitStarts(int count) {
        await().untilAsserted(() ->
                assertEquals(
                        "started\n".repeat(count).strip(),
                        succeed(THIRD, "timeout 5 busybox wget -qO- http://10.96.7.7/starts")));
    }

    private static String unitStates(String machine) throws IOException, InterruptedException {
        return succeed(
                machine,
                """
                for unit in trireme-server trireme-agent; do
                  systemctl show -P UnitFileState $unit
                  systemctl show -P ActiveState $unit
                done | xargs\
                """);
    }

    static void atOnce(List<String> names, Step step) throws Exception {
        List<Callable<Void>> steps =
                names.stream()
                        .<Callable<Void>>map(machine ->
                                () -> {
                                    step.runOn(machine);
                                    return null;
                                })
                        .toList();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var result : threads.invokeAll(steps)) {
                result.get();
            }
        }
    }

    private static String succeed(String machine, String commandLine)
            throws IOException, InterruptedException {
        return machines.type(machine, commandLine).requireSuccess().out().strip();
    }
}
