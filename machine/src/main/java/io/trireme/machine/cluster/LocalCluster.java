package io.trireme.machine.cluster;

import io.trireme.common.ports.FreePorts;
import io.trireme.config.CommandHint;
import io.trireme.config.ConfigException;
import io.trireme.config.DefaultCluster;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.ClusterPki.ClientFiles;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.machine.cluster.ClusterLayout.Member;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A cluster of processes on this machine: {@code server-1} … {@code server-N}, the balancer, and
 * hollow or real nodes. Its folder holds the layout, certificates, each server's configuration and
 * data, logs and process files.
 */
public final class LocalCluster {
    /** The directory of the builds of {@code upgrade apply}. A link names each machine's trial. */
    public static final String BUILDS = "builds";

    /** The link to the build of all other processes. */
    public static final String CURRENT_BUILD = "current";

    private static final String LOOPBACK = "127.0.0.1";
    private static final String SERVICE_ADDRESS = "10.0.0.1";
    private static final int BALANCER_PORT = 6443;

    private final Path folder;
    private final Path launcher;
    private final ClusterLayout layout;
    private final List<String> resetKeys = new ArrayList<>();

    private LocalCluster(Path folder, Path launcher, ClusterLayout layout) {
        this.folder = folder;
        this.launcher = launcher;
        this.layout = layout;
    }

    /**
     * Where a cluster lives and what starts its processes.
     *
     * @param kubeconfig where the administrator's kubeconfig is wanted; empty for where it is, or
     *     for {@code kubeconfigPreset}
     * @param launcher the {@code trireme} script
     */
    public record Place(
            Path folder, Optional<Path> kubeconfig, Path kubeconfigPreset, Path launcher) {
        /**
         * For before anything is made.
         *
         * @throws ConfigException if the kubeconfig that is wanted is there and is somebody else's
         */
        public void refuseForeignKubeconfig() {
            kubeconfig.ifPresent(Kubeconfig::requireOurs);
        }
    }

    /**
     * What a cluster is made of.
     *
     * @param servers empty for as many as there are, three in a new cluster
     * @param nodes likewise
     * @param balancerPort of a new cluster; empty for 6443 if that is free, else any; 0 for any
     * @param runtime empty for the cluster's own, hollow in a new cluster
     * @param uplink empty for the cluster's own setting, off in a new cluster
     */
    public record Shape(
            Optional<Integer> servers,
            Optional<Integer> nodes,
            Optional<Integer> balancerPort,
            Optional<NodeRuntime> runtime,
            Optional<Boolean> uplink) {
        private static final int PRESET = 3;

        public Shape(
                Optional<Integer> servers,
                Optional<Integer> nodes,
                Optional<Integer> balancerPort) {
            this(servers, nodes, balancerPort, Optional.empty(), Optional.empty());
        }
    }

    /**
     * Finds the cluster of a folder.
     *
     * @throws ConfigException if there is none
     */
    public static LocalCluster require(Place place) throws IOException {
        var layout =
                ClusterLayout.find(place.folder())
                        .orElseThrow(() ->
                                new ConfigException(
                                        "no cluster in "
                                                + place.folder()
                                                + "; create one with: "
                                                + CommandHint.of("up", place.folder())
                                                + installationHint(place)));
        return new LocalCluster(place.folder(), place.launcher(), layout);
    }

    /** The user of a package who names no directory more likely wants a cluster of machines. */
    private static String installationHint(Place place) {
        return DefaultCluster.findPackageDirectory().isPresent()
                        && place.folder().equals(DefaultCluster.directory())
                ? "\nThis machine is not a server either. Set it up with `sudo trireme init` or `sudo trireme join`, or name a cluster with --kubeconfig."
                : "";
    }

    /**
     * Finds the cluster of a folder, or makes its layout; then what of its files is missing.
     *
     * @throws RejectedException if a restore into the folder did not end
     */
    public static LocalCluster openOrCreate(
            Place place, Shape shape, InstantSource clock, RandomGenerator random)
            throws IOException {
        RestoredCluster.refuseUnfinished(place.folder());
        return prepare(place, shape, clock, random);
    }

    /**
     * The cluster of a folder, new if there is none, whose servers run in this process: it has no
     * nodes, and nothing that starts processes.
     */
    public static LocalCluster forThisProcess(Path folder, int servers) throws IOException {
        return openOrCreate(
                new Place(
                        folder,
                        Optional.empty(),
                        folder.resolve("kubeconfig"),
                        folder.resolve("trireme")),
                new Shape(Optional.of(servers), Optional.of(0), Optional.of(0)),
                InstantSource.system(),
                RandomGenerator.getDefault());
    }

    /** As {@link #openOrCreate}, also while the folder is being restored. */
    static LocalCluster prepare(
            Place place, Shape shape, InstantSource clock, RandomGenerator random)
            throws IOException {
        PrivateFolder.make(place.folder());
        LocalCluster cluster = layOut(place, shape, random);
        if (!cluster.exists() && !RestoredCluster.isUnfinished(place.folder())) {
            ClusterDeletion.recordEarlierFiles(place.folder());
        }
        cluster.writeFiles(clock);
        cluster.layout.save(place.folder());
        return cluster;
    }

    /** The cluster that {@link #openOrCreate} would return. No file is written. */
    public static LocalCluster plan(Place place, Shape shape, RandomGenerator random)
            throws IOException {
        RestoredCluster.refuseUnfinished(place.folder());
        return layOut(place, shape, random);
    }

    /** False for a new cluster that is only planned. */
    public boolean exists() throws IOException {
        return ClusterLayout.find(folder).isPresent();
    }

    private static LocalCluster layOut(Place place, Shape shape, RandomGenerator random)
            throws IOException {
        var existing = ClusterLayout.find(place.folder());
        var ports = new FreePorts(random);
        ClusterLayout layout;
        if (existing.isEmpty()) {
            layout = newLayout(place, shape, ports);
        } else {
            layout = existing.get();
            refuseOtherSize(place, "servers", layout.servers().size(), shape.servers());
            refuseOtherSize(place, "nodes", layout.nodes().size(), shape.nodes());
            requireRuntime(place, layout.runtime(), shape.runtime());
            layout = layout.withKubeconfig(place.kubeconfig().orElse(layout.kubeconfig()));
        }
        layout = layout.withUplink(shape.uplink().orElse(layout.uplink()));
        if (layout.uplink() && !layout.hasRealNodes()) {
            throw new ConfigException("--uplink needs --runtime containerd");
        }
        return new LocalCluster(place.folder(), place.launcher(), layout.withEtcd(ports));
    }

    private static void refuseOtherSize(
            Place place, String what, int existing, Optional<Integer> wanted) {
        if (wanted.isPresent() && wanted.get() != existing) {
            throw new RejectedException(
                    "the cluster in %s has %d %s, not %d; remove it first with: %s"
                            .formatted(
                                    place.folder(),
                                    existing,
                                    what,
                                    wanted.get(),
                                    CommandHint.of("down --delete", place.folder())));
        }
    }

    private static void requireRuntime(
            Place place, NodeRuntime existing, Optional<NodeRuntime> wanted) {
        if (wanted.isPresent() && wanted.get() != existing) {
            throw new RejectedException(
                    "the cluster in %s has the runtime %s, not %s; remove it first with: %s"
                            .formatted(
                                    place.folder(),
                                    existing,
                                    wanted.get(),
                                    CommandHint.of("down --delete", place.folder())));
        }
    }

    private static ClusterLayout newLayout(Place place, Shape shape, FreePorts ports)
            throws IOException {
        int serverCount = shape.servers().orElse(Shape.PRESET);
        int nodeCount = shape.nodes().orElse(Shape.PRESET);
        var servers = new ArrayList<Member>();
        for (int i = 1; i <= serverCount; i++) {
            servers.add(
                    new Member(
                            "server-" + i,
                            new HostPort(LOOPBACK, ports.next()),
                            new HostPort(LOOPBACK, ports.next()),
                            Optional.empty()));
        }
        int wanted = shape.balancerPort().orElse(BALANCER_PORT);
        int port = wanted == 0 ? ports.next() : ports.preferring(wanted);
        if (shape.balancerPort().isPresent() && wanted != 0 && port != wanted) {
            throw new RejectedException("port " + wanted + " of --port is in use");
        }
        NodeRuntime runtime = shape.runtime().orElse(NodeRuntime.hollow);
        String prefix = runtime == NodeRuntime.hollow ? "hollow-" : "node-";
        return new ClusterLayout(
                UUID.randomUUID().toString(),
                servers,
                new HostPort(LOOPBACK, port),
                IntStream.rangeClosed(1, nodeCount).mapToObj(i -> prefix + i).toList(),
                place.kubeconfig().orElse(place.kubeconfigPreset()),
                runtime,
                false);
    }

    private void writeFiles(InstantSource clock) throws IOException {
        var pki = ClusterPki.openOrCreate(pkiFolder(), clock.instant());
        Kubeconfig.write(layout.kubeconfig(), layout.balancer(), pki.issueAdmin());
        for (Member server : layout.servers()) {
            pki.issueServer(
                    server.name(),
                    layout.hasRealNodes()
                            ? List.of(
                                    LOOPBACK,
                                    AddressPlan.API_SERVICE,
                                    new AddressPlan(layout).api(server).host())
                            : List.of(LOOPBACK, SERVICE_ADDRESS));
            PrivateFolder.make(folder.resolve(server.name()));
            ServerFile.write(this, server)
                    .forEach(key -> resetKeys.add(key + " in " + configurationFile(server.name())));
        }
        pki.issueEtcdClient();
        // Real nodes request their certificates themselves.
        if (!layout.hasRealNodes()) {
            for (String node : layout.nodes()) {
                pki.issueNode(node);
            }
        }
        PrivateFolder.make(folder.resolve("logs"));
        PrivateFolder.make(folder.resolve("run"));
    }

    /** The configuration of a server, by its name. */
    public Path configurationFile(String server) {
        return folder.resolve(server).resolve("server.yaml");
    }

    /**
     * The configuration of a server that runs in this process.
     *
     * @param overrides of the form {@code --key=value}
     */
    public ServerConfig configuration(String server, String... overrides) {
        return ServerConfig.load(configurationFile(server), List.of(overrides));
    }

    /** The edited keys that opening this cluster has reset, since they follow from its layout. */
    public List<String> resetKeys() {
        return List.copyOf(resetKeys);
    }

    public ClusterLayout layout() {
        return layout;
    }

    public Path folder() {
        return folder;
    }

    /** The {@code trireme} script: that of the last upgrade, or else the caller's. */
    public Path launcher() {
        return findLauncher(CURRENT_BUILD).orElse(launcher);
    }

    /** The script for a server or a real node, which an upgrade may be trying another build on. */
    public Path launcherOf(String machine) {
        return findLauncher(machine).orElseGet(this::launcher);
    }

    /** The link is resolved, so that a process keeps its build when the link moves. */
    private Optional<Path> findLauncher(String link) {
        try {
            return Optional.of(
                    folder.resolve(BUILDS).resolve(link).toRealPath().resolve("trireme"));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Path kubeconfig() {
        return layout.kubeconfig();
    }

    public Path pkiFolder() {
        return folder.resolve("pki");
    }

    public ClientFiles admin() {
        return ClusterPki.admin(pkiFolder());
    }

    /**
     * Keeps other commands from starting and stopping processes of this folder at the same time;
     * waits for one that does.
     */
    public static Closeable lock(Path folder) throws IOException {
        PrivateFolder.make(folder);
        var channel =
                FileChannel.open(
                        folder.resolve("lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        try {
            channel.lock();
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        return channel;
    }

    /**
     * Removes the folder and the kubeconfig that leads to it; all processes must have ended.
     *
     * @return a sentence for each thing that stays
     */
    public List<String> delete() throws IOException {
        Kubeconfig.deleteIfOf(kubeconfig(), admin().ca());
        return new ClusterDeletion(this).run();
    }

    /** The address at which a server's API listens, in the network namespace of the servers. */
    HostPort apiBind(Member server) {
        return layout.hasRealNodes() ? new AddressPlan(layout).api(server) : server.api();
    }

    public ClusterProcesses processes() {
        return new ClusterProcesses(this);
    }
}
