package io.trireme.machine.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.config.ConfigException;
import io.trireme.config.EtcdDoor;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.RejectedException;
import io.trireme.machine.cluster.LocalCluster.Place;
import io.trireme.machine.cluster.LocalCluster.Shape;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

final class LocalClusterTest {
    private static final Shape ANY = new Shape(Optional.empty(), Optional.empty(), Optional.of(0));

    @TempDir private Path folder;

    private Place place(Optional<Path> kubeconfig) {
        return new Place(
                folder.resolve("a cluster"),
                kubeconfig,
                folder.resolve("preset.kubeconfig"),
                folder.resolve("trireme"));
    }

    private LocalCluster open(Shape shape) throws IOException {
        return LocalCluster.openOrCreate(
                place(Optional.empty()),
                shape,
                InstantSource.system(),
                RandomGenerator.of("L64X128MixRandom"));
    }

    private static Shape size(int servers, int nodes) {
        return new Shape(Optional.of(servers), Optional.of(nodes), Optional.of(0));
    }

    @Test
    void newClusterHasThreeOfEachAndPortsOfTheirOwn() throws IOException {
        var layout = open(ANY).layout();
        assertEquals(3, layout.servers().size());
        assertEquals(List.of("hollow-1", "hollow-2", "hollow-3"), layout.nodes());
        var ports = new HashSet<Integer>(List.of(layout.balancer().port()));
        for (var server : layout.servers()) {
            ports.addAll(List.of(server.api().port(), server.raft().port()));
            ports.add(server.etcd().orElseThrow().port());
        }
        assertEquals(10, ports.size());
    }

    private static Shape withRuntime(NodeRuntime runtime, Optional<Boolean> uplink) {
        return new Shape(
                Optional.empty(), Optional.empty(), Optional.of(0), Optional.of(runtime), uplink);
    }

    @Test
    void serversOfRealNodesHaveAddressesOfTheirOwnAndMayCallNodesAndPods() throws IOException {
        var cluster = open(withRuntime(NodeRuntime.containerd, Optional.empty()));

        var config = cluster.configuration("server-2");

        assertEquals("172.30.0.12:6443", config.apiAdvertise().toString());
        assertEquals("10.96.0.0/16", config.serviceCidr());
        assertEquals(List.of("172.30.0.0/24", "10.244.0.0/16"), config.outgoing().allowed());
        assertEquals(List.of("InternalIP"), config.outgoing().kubeletAddressTypes());
        assertEquals("127.0.0.1", cluster.layout().balancer().host());
    }

    @Test
    void hollowClusterHasAddressesForThousandsOfServices() throws IOException {
        assertEquals("10.0.0.0/16", open(ANY).configuration("server-1").serviceCidr());
    }

    @Test
    void clusterKeepsItsRuntimeAndUplink() throws IOException {
        open(withRuntime(NodeRuntime.containerd, Optional.of(true)));

        var layout = open(ANY).layout();

        assertEquals(List.of("node-1", "node-2", "node-3"), layout.nodes());
        assertEquals(NodeRuntime.containerd, layout.runtime());
        assertTrue(layout.uplink());
    }

    @Test
    void anotherRuntimeIsRejected() throws IOException {
        open(ANY);

        var error =
                assertThrows(
                        RejectedException.class,
                        () -> open(withRuntime(NodeRuntime.containerd, Optional.empty())));

        assertTrue(
                error.getMessage().contains("has the runtime hollow, not containerd"),
                error::getMessage);
    }

    @Test
    void suggestedDeletionNamesThisClusterAndNotTheDefaultOne() throws IOException {
        Path directory = open(size(1, 0)).folder();

        var error = assertThrows(RejectedException.class, () -> open(size(3, 0)));

        assertTrue(
                error.getMessage().endsWith("./trireme down --delete --dir '" + directory + "'"),
                error::getMessage);
    }

    @Test
    void hollowNodesHaveNoUplink() {
        var error =
                assertThrows(
                        ConfigException.class,
                        () -> open(withRuntime(NodeRuntime.hollow, Optional.of(true))));

        assertEquals("--uplink needs --runtime containerd", error.getMessage());
    }

    @Test
    void configurationOfEachServerIsReadable() throws IOException {
        var cluster = open(ANY);
        for (var server : cluster.layout().servers()) {
            var config =
                    ServerConfig.load(
                            cluster.folder().resolve(server.name()).resolve("server.yaml"),
                            List.of());
            assertEquals(server.api(), config.apiBind());
            assertEquals(server.raft(), config.raftBind());
            assertEquals(server.etcd(), config.etcd().map(EtcdDoor::bind));
            assertEquals(3, config.etcd().orElseThrow().members().size());
            assertTrue(Files.exists(config.apiKey()) && Files.exists(config.raftKey()));
            assertTrue(Files.exists(config.etcdKey()) && Files.exists(config.etcdCa()));
        }
    }

    @Test
    void clusterOfBeforeTheEtcdDoorsGetsThem() throws IOException {
        Path file = open(size(1, 0)).folder().resolve("cluster.json");
        Files.writeString(
                file, Files.readString(file).replaceAll(",\\s*\"etcd\" : \"[^\"]*\"", ""));
        assertTrue(
                LocalCluster.require(place(Optional.empty()))
                        .layout()
                        .servers()
                        .getFirst()
                        .etcd()
                        .isEmpty());
        assertTrue(open(ANY).layout().servers().getFirst().etcd().isPresent());
    }

    @Test
    void noOtherUserMayEnterTheFolders() throws IOException {
        var cluster = open(ANY);
        for (String name : List.of("", "logs", "run", "pki", "server-1", "server-2", "server-3")) {
            assertEquals(
                    "rwx------",
                    PosixFilePermissions.toString(
                            Files.getPosixFilePermissions(cluster.folder().resolve(name))),
                    name);
        }
    }

    @Test
    void openedAgainItIsTheSameWhateverItsSize() throws IOException {
        var first = open(size(1, 0)).layout();
        assertEquals(first, open(ANY).layout());
        assertEquals(first, LocalCluster.require(place(Optional.empty())).layout());
        assertEquals(List.of("server-1", "balancer"), open(ANY).processes().names());
    }

    @Test
    void anotherSizeIsRefused() throws IOException {
        open(size(1, 2));
        var servers = assertThrows(RejectedException.class, () -> open(size(3, 2)));
        assertTrue(servers.getMessage().contains("has 1 servers, not 3"));
        var nodes = assertThrows(RejectedException.class, () -> open(size(1, 3)));
        assertTrue(nodes.getMessage().contains("has 2 nodes, not 3"));
    }

    @Test
    void kubeconfigIsRememberedAndDeletedWithTheCluster() throws IOException {
        Path wanted = folder.resolve("here").resolve("kubeconfig");
        LocalCluster.openOrCreate(
                place(Optional.of(wanted)),
                ANY,
                InstantSource.system(),
                RandomGenerator.getDefault());
        var found = LocalCluster.require(place(Optional.empty()));
        assertEquals(wanted, found.kubeconfig());
        assertTrue(Files.exists(wanted));
        found.delete();
        assertFalse(Files.exists(wanted));
        assertFalse(Files.exists(found.folder()));
    }

    @Test
    void lookingForAClusterWritesNothing() {
        assertThrows(ConfigException.class, () -> LocalCluster.require(place(Optional.empty())));
        assertFalse(Files.exists(folder.resolve("a cluster")));
    }

    @Test
    void damagedLayoutIsNamed() throws IOException {
        var cluster = open(ANY);
        Files.writeString(cluster.folder().resolve("cluster.json"), "{");
        var refusal = assertThrows(ConfigException.class, () -> open(ANY));
        assertTrue(refusal.getMessage().contains("cluster.json cannot be read"));
    }

    @Test
    void processThatRunsIsStoppedAndOneThatDoesNotIsNoError() throws Exception {
        Files.writeString(folder.resolve("trireme"), "#!/bin/sh\nexec sleep 600\n");
        assertTrue(folder.resolve("trireme").toFile().setExecutable(true));
        var cluster = open(size(1, 0));
        var process = cluster.processes().start("server-1");
        assertEquals(process.pid(), cluster.processes().start("server-1").pid());
        var told = new java.util.ArrayList<String>();
        cluster.processes().stop(List.of("server-1", "balancer"), told::add);
        // isAlive stays true for an exited child until the JVM's reaper thread has run.
        assertFalse(ProcessFile.runs(process));
        assertEquals(List.of("server-1 stopped", "balancer was not running"), told);
    }

    @Test
    void exitReasonOfAStackTraceIsItsMessageAndCauses() throws IOException {
        var processes = open(ANY).processes();
        Path output = processes.outputFile("server-1");
        Files.createDirectories(output.getParent());
        try (var out = new PrintStream(output.toFile(), UTF_8)) {
            new IllegalStateException("no store", new IOException("no disk")).printStackTrace(out);
        }
        assertEquals(
                "java.lang.IllegalStateException: no store\nCaused by: java.io.IOException: no disk",
                processes.exitReason("server-1"));
    }
}
