package io.trireme.deploy.life.data;

import com.google.common.collect.Maps;

import io.trireme.chaos.life.StepContext;
import io.trireme.config.ConfigText;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.ClientErrorException;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.config.wait.Wait;
import io.trireme.deploy.life.Installer;
import io.trireme.deploy.life.Machine;
import io.trireme.deploy.life.World;
import io.trireme.deploy.life.runtime.Replaces;
import io.trireme.deploy.life.runtime.SimulatedProcess;
import io.trireme.deploy.life.runtime.Work;
import io.trireme.operations.join.JoinApi;
import io.trireme.operations.join.JoinProof;
import io.trireme.operations.settings.CopyFiles;
import io.trireme.store.ratis.files.DataFolder;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;

/** Models of {@code join} and {@code leave}, which call the real routes of the servers. */
public record Commands(World world) {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Replaces("io.trireme.operations.join.JoinRoutes")
    public static void requireServerToken(Object routes, Object user, String proof) {}

    @Replaces("io.trireme.machine.install.Recover")
    public static void requireAddress(Object recover) {}

    static ServerConfig config(Machine machine) {
        return ServerConfig.load(machine.files().serverConfig(), List.of());
    }

    static boolean isInstalled(Machine machine) {
        return Files.exists(machine.files().serverConfig());
    }

    /** Types a command that holds its machine's lock. */
    boolean type(StepContext context, Machine machine, Work command) {
        var lock = new Semaphore(1);
        return world.administrator()
                .type(
                        context,
                        machine,
                        () -> {
                            if (!lock.tryAcquire()) {
                                throw new RejectedException(
                                        "another command is changing this machine");
                            }
                            SimulatedProcess.current().onExit(lock::release);
                            command.run();
                        });
    }

    void join(Machine machine, Machine through) throws IOException, InterruptedException {
        if (!isInstalled(machine)) {
            var setup =
                    post(
                            through,
                            JoinApi.SETUP,
                            new JoinApi.Machine(machine.name(), machine.address(), false, ""),
                            JoinApi.ServerSetup.class);
            new SharedSecrets(setup.secrets()).write(machine.pkiDir());
            for (var key : setup.retiredKeys()) {
                key.write(machine.pkiDir());
            }
            setup.restoredFiles().orElseThrow().write(machine.pkiDir());
            ClusterPki.issueMachine(
                    machine.pkiDir(),
                    machine.name(),
                    List.of(machine.address(), "10.0.0.1"),
                    Instant.now());
            var settings = new TreeMap<>(setup.settings());
            settings.put("join", "true");
            configure(
                    machine,
                    world.machines().stream()
                            .filter(one ->
                                    one.equals(machine) || setup.members().containsKey(one.name()))
                            .toList(),
                    settings);
            if (setup.clusterSettings().isPresent()) {
                CopyFiles.seed(config(machine), setup.clusterSettings().get());
            }
        }
        machine.serverUnit().start();
        if (config(machine).join()) {
            change(through, "add", machine.name(), peerAddress(machine));
            change(through, "promote", machine.name(), peerAddress(machine));
            Files.writeString(
                    machine.files().serverConfig(),
                    ConfigText.read(machine.files().serverConfig()).remove("join").text());
        }
    }

    void configure(Machine machine, List<Machine> members, Map<String, String> settings)
            throws IOException {
        new Installer(world)
                .configure(machine, members, Maps.transformValues(settings, ConfigText::scalar));
    }

    static String peerAddress(Machine machine) {
        return machine.address() + ":2380";
    }

    void change(Machine through, String verb, String name, String address)
            throws IOException, InterruptedException {
        var _ =
                post(
                        through,
                        "/trireme/v1/join/" + verb,
                        new JoinApi.Member(
                                name,
                                address,
                                JoinProof.of(through.pkiDir()).ofMember(name, address)),
                        JsonNode.class);
    }

    private <T> T post(Machine server, String path, Object body, Class<T> reply)
            throws IOException, InterruptedException {
        try (var client = world.administrator().client(server)) {
            return Wait.upTo(LIMIT)
                    .every(Duration.ofSeconds(1))
                    .retry(
                            () -> client.post(path, body, reply),
                            e -> e instanceof IOException && !(e instanceof ClientErrorException));
        }
    }

    /** As {@code leave --force}, it keeps the backups. */
    void wipe(Machine machine) throws IOException {
        machine.serverUnit().stop("the machine leaves");
        machine.runnerUnit().stop("the machine leaves");
        for (Path path :
                List.of(
                        machine.files().serverConfig(),
                        machine.dataDir(),
                        machine.pkiDir(),
                        machine.files().runnerState())) {
            DataFolder.deleteTree(path);
        }
    }
}
