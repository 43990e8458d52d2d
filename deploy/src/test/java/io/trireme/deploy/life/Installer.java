package io.trireme.deploy.life;

import com.google.common.base.Joiner;
import com.google.common.io.MoreFiles;

import io.trireme.chaos.life.plan.Planner;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.operations.upgrade.Build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A model of {@code trireme init}: it writes the files of a machine that was installed from a
 * tarball.
 */
public record Installer(World world) {
    public static final String FIRST_BUILD = "first";

    /** Each founder's pki-dir, issued once for all lives. */
    private static final Map<String, Map<String, String>> FOUNDERS = new HashMap<>();

    void found(int servers) throws IOException {
        for (int i = 1; i <= servers; i++) {
            world.addMachine("server-" + i).setMember(true);
        }
        for (Machine machine : world.members()) {
            installBuild(machine, FIRST_BUILD);
            configure(machine, world.members(), Map.of());
            for (var file : FOUNDERS.get(machine.name()).entrySet()) {
                Files.writeString(machine.pkiDir().resolve(file.getKey()), file.getValue());
            }
            machine.serverUnit().start();
        }
    }

    static boolean hasFounders() {
        return !FOUNDERS.isEmpty();
    }

    /**
     * Runs in a simulation of its own, so that the first life makes the same choices as later ones.
     */
    void issueFounders() throws IOException {
        Path first = world.scheduler().directory().resolve("pki");
        ClusterPki.openOrCreate(first, Instant.now()).issueServer("unused", List.of());
        for (int i = 1; i <= Collections.max(Planner.SIZES); i++) {
            Machine machine = world.addMachine("server-" + i);
            SharedSecrets.read(first).write(machine.pkiDir());
            ClusterPki.issueMachine(
                    machine.pkiDir(),
                    machine.name(),
                    List.of(machine.address(), "10.0.0.1"),
                    Instant.now());
            var texts = new TreeMap<String, String>();
            for (Path file : MoreFiles.listFiles(machine.pkiDir())) {
                texts.put(file.getFileName().toString(), Files.readString(file));
            }
            FOUNDERS.put(machine.name(), texts);
        }
        Cryptography.reserveKeysInUse();
    }

    public void installBuild(Machine machine, String build) throws IOException {
        Path tree = machine.home().resolveSibling("trireme-" + build);
        writeBuild(tree, build);
        Files.createSymbolicLink(machine.home(), tree.getFileName());
        Files.createDirectories(machine.root().resolve("run"));
    }

    /** Writes the files of a build that an upgrade reads. */
    static void writeBuild(Path tree, String id) throws IOException {
        for (String name :
                List.of(
                        "bin/trireme",
                        "lib/build.properties",
                        "share/systemd/trireme-server.service")) {
            Files.createDirectories(tree.resolve(name).getParent());
            Files.writeString(tree.resolve(name), Build.own(id).properties());
        }
    }

    /** Writes server.yaml. */
    public void configure(Machine machine, List<Machine> members, Map<String, String> overrides)
            throws IOException {
        var settings = new TreeMap<String, String>();
        settings.put("name", machine.name());
        settings.put("cluster-id", "life");
        settings.put("data-dir", Files.createDirectories(machine.dataDir()).toString());
        settings.put("pki-dir", Files.createDirectories(machine.pkiDir()).toString());
        settings.put("api-bind", machine.address() + ":6443");
        settings.put(
                "members",
                members.stream()
                        .map(one -> "\n  " + one.name() + ": " + one.address() + ":2380")
                        .collect(Collectors.joining()));
        for (Feature feature : world.features()) {
            feature.configure(machine, settings);
        }
        settings.putAll(overrides);
        Files.writeString(
                machine.files().serverConfig(),
                Joiner.on('\n').withKeyValueSeparator(": ").join(settings) + "\n");
    }
}
