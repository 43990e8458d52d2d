package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.SystemdMachines.NAMES;
import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.nodes.Tutorial.Step;
import io.trireme.operations.addons.IngressAddon;

import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The tutorial's commands on three machines with systemd, with the .deb that {@code -Dinstall.deb}
 * names. The machines reach no registry, so stand-ins for the images wait in archives. The newer
 * package is a repacked copy. A run is long, so it continues after a failure as long as it has a
 * cluster.
 */
@Tag("systemd")
@Tag("root")
final class TutorialIT {
    private static final String FIRST = "machine-1";
    private static final String LOST = "machine-3";
    private static final Path LOGS = Path.of("target", "systemd-logs", "tutorial");
    private static final Duration LIMIT = Duration.ofMinutes(6);
    private static final Duration UPGRADE_LIMIT = Duration.ofMinutes(20);
    private static final Set<Step> ESSENTIAL =
            Set.of(Step.INSTALL, Step.INIT, Step.JOIN, Step.RESTORE, Step.REJOIN);

    /** The commands that the page tells its reader to repeat. */
    private static final Pattern REPEATABLE =
            Pattern.compile("(trireme status|kubectl get pods|kubectl exec .*select count).*");

    private final List<Executable> failures = new ArrayList<>();

    /** Each command gets a new shell, which repeats the machine's earlier exports. */
    private final Map<String, String> exports = new HashMap<>();

    @TempDir private Path directory;
    private SystemdMachines machines;
    private Minio bucket;
    private Tutorial tutorial;
    private Step step;

    @BeforeEach
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void bootEmptyMachines() throws Exception {
        String deb = System.getProperty("install.deb");
        assertNotNull(deb, "run `./trireme package deb`, and pass its file as -Dinstall.deb");
        Path debian = SystemdMachines.requireDebian();
        assertTrue(Files.exists(debian.resolve("usr/bin/curl")), debian + " lacks curl; delete it");
        Path traefik = HostImages.traefik(directory, IngressAddon.DEFAULT_IMAGE);
        Path postgresql = HostImages.postgresql(directory);
        Path next = new DebVariants(Path.of(deb), directory).next();
        machines = SystemdMachines.open();
        bucket = new Minio(machines.onLan(), directory, SystemdMachines.GATEWAY);
        tutorial = new Tutorial(this::type, bucket.urlOnMachines());
        SystemdInstallIT.atOnce(
                NAMES,
                machine -> {
                    machines.create(machine, debian);
                    Files.copy(Path.of(deb), machines.file(machine, "/root/trireme_test.deb"));
                    HostImages.provide(machines, machine, traefik);
                    HostImages.provide(machines, machine, postgresql);
                    bucket.provide(machines, machine);
                });
        Files.move(next, machines.file(FIRST, Tutorial.NEW_PACKAGE));
    }

    @AfterEach
    void powerOff() throws Exception {
        if (machines != null) {
            try (var running = machines;
                    var _ = bucket) {
                running.copyJournals(LOGS);
            }
        }
    }

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void everyCommandDoesWhatThePageSays() throws Exception {
        for (Step next : Step.values()) {
            step = next;
            try {
                takeStep();
            } catch (AssertionError | ConditionTimeoutException e) {
                noteFailure(e);
                if (ESSENTIAL.contains(step)) {
                    break;
                }
            }
        }
        assertAll(failures);
        tutorial.requireFinished();
    }

    /** Types the step's commands, and does or checks what the text around them says. */
    private void takeStep() throws Exception {
        switch (step) {
            case INSTALL -> {
                tutorial.type(step);
                for (String machine : NAMES) {
                    SystemdInstallIT.configureContainerd(machines, machine);
                }
            }
            case DEPLOY -> {
                tutorial.type(step);
                assertEquals(2, ofPods("trireme-ingress", "spec.nodeName").size());
                requireServedOutside();
            }
            case LOSS -> {
                machines.cutPower(LOST);
                tutorial.type(step);
                requireServedOutside();
            }
            case RETURN -> {
                machines.bootWithFailures(LOST);
                tutorial.type(step);
                await().pollInterval(Duration.ofSeconds(2))
                        .untilAsserted(
                                () -> assertEquals(3, ofPods("shop", "metadata.name").size()));
            }
            case UPGRADE -> upgrade();
            case BACKUP -> {
                succeed(FIRST, "cp $KUBECONFIG /root/old.kubeconfig");
                tutorial.type(step);
            }
            case LEAVE -> {
                tutorial.type(step);
                for (String machine : NAMES) {
                    assertEquals("", succeed(machine, "ctr -n k8s.io tasks list -q"), machine);
                }
            }
            case SPREAD -> {
                tutorial.type(step);
                succeed(FIRST, "kubectl --kubeconfig=/root/old.kubeconfig get -n shop ingress web");
                requireServedOutside();
            }
            case INIT, JOIN, CHECK, EXPLAIN, UNDELETE, DATABASE, RESTORE, REJOIN, ROWS ->
                    tutorial.type(step);
        }
    }

    private void upgrade() throws Exception {
        String containers = "status.containerStatuses[*].containerID";
        Set<String> before = ofPods("shop", containers);
        tutorial.type(step);
        for (String machine : NAMES) {
            String installed = succeed(machine, "dpkg-query -W trireme");
            assertTrue(installed.endsWith(".next"), machine + " has " + installed);
        }
        assertEquals(before, ofPods("shop", containers), "the pods keep running");
    }

    /** A node reaches the Ingress through its own rules. Only other hosts need its ARP replies. */
    private void requireServedOutside() throws IOException, InterruptedException {
        String response =
                machines.onLan()
                        .output(
                                "sh",
                                "-c",
                                "curl -fsS -m 3 --retry 6 --retry-all-errors --noproxy '*' -H 'Host: shop.example.com' $0",
                                "http://" + SystemdMachines.SUBNET + 200);
        assertTrue(response.startsWith(Tutorial.RESPONSE), response);
    }

    private Result type(String machine, String command) throws IOException, InterruptedException {
        if (command.startsWith("export ")) {
            exports.merge(machine, command + "\n", String::concat);
        }
        if (REPEATABLE.matcher(command).matches()) {
            return await().pollInterval(Duration.ofSeconds(3))
                    .until(
                            () -> run(machine, command),
                            result -> result.success() && isPromised(command, result));
        }
        Result result = run(machine, command);
        if (result.success() && !isPromised(command, result)) {
            noteFailure(
                    new AssertionError("expected " + step.outputs() + ": " + result.describe()));
        }
        return result;
    }

    private boolean isPromised(String command, Result result) {
        return step.outputs().entrySet().stream()
                .filter(output -> command.contains(output.getKey()))
                .allMatch(
                        output -> Pattern.compile(output.getValue()).matcher(result.out()).find());
    }

    private Result run(String machine, String command) throws IOException, InterruptedException {
        String script =
                "cd; unset KUBECONFIG; export DEBIAN_FRONTEND=noninteractive\n"
                        + exports.getOrDefault(machine, "")
                        + command
                        // runc recommends criu, which would bring Python along.
                        + (command.startsWith("apt-get install") ? " criu-" : "")
                        // The three machines share the processors of one host.
                        + (command.equals("trireme check") ? " --timeout=5m" : "");
        try (var running = machines.start(machine, script)) {
            return running.await(step == Step.UPGRADE ? UPGRADE_LIMIT : LIMIT);
        }
    }

    /** Saves the cluster's state now, because later steps delete it. */
    private void noteFailure(Throwable failure) throws IOException, InterruptedException {
        System.out.println(step + " FAILED: " + failure.getMessage());
        var named = new AssertionError(step + ": " + failure.getMessage(), failure);
        failures.add(() -> {
            throw named;
        });
        machines.copyJournals(LOGS);
        Result state =
                machines.type(
                        FIRST,
                        """
                        set +e
                        timeout 30 kubectl get nodes,pods,services,ingresses,events -A -o wide
                        timeout 30 kubectl logs -n trireme-ingress -l app.kubernetes.io/name=traefik --prefix --tail=100\
                        """);
        Files.writeString(LOGS.resolve(step + ".txt"), state.describe());
    }

    private Set<String> ofPods(String namespace, String field)
            throws IOException, InterruptedException {
        String values =
                succeed(
                        FIRST,
                        "kubectl get pods -n %s -o 'jsonpath={.items[*].%s}'"
                                .formatted(namespace, field));
        return Set.copyOf(List.of(values.split(" ", -1)));
    }

    private String succeed(String machine, String commandLine)
            throws IOException, InterruptedException {
        return machines.type(machine, commandLine).requireSuccess().out().strip();
    }
}
