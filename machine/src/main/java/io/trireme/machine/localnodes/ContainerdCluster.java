package io.trireme.machine.localnodes;

import static io.trireme.machine.cluster.ClusterProcesses.BALANCER;
import static io.trireme.machine.cluster.ClusterProcesses.NETWORK;
import static io.trireme.machine.cluster.ClusterProcesses.RELAY;
import static io.trireme.machine.cluster.ClusterProcesses.UPLINK;

import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.config.CommandHint;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.admin.RejectedException;
import io.trireme.machine.cluster.AddressPlan;
import io.trireme.machine.cluster.ClusterProcesses;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.localnodes.ProcessStarter.Placement;
import io.trireme.operations.join.ClusterTokens;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A local cluster with real nodes. Callers hold the cluster's lock. */
public final class ContainerdCluster {
    private static final Duration TOKEN_LIFETIME = Duration.ofHours(1);

    private final LocalCluster cluster;
    private final ClusterProcesses processes;
    private final ClusterCgroups cgroups;
    private final ImageArchives images;
    private final ProcessStarter starter;
    private final BiConsumer<String, String> progress;

    /**
     * @param progress receives the name of a process or image, and what happened to it
     */
    public ContainerdCluster(LocalCluster cluster, BiConsumer<String, String> progress) {
        this.cluster = cluster;
        this.processes = cluster.processes();
        this.cgroups = new ClusterCgroups(cluster);
        this.images = new ImageArchives(cluster.folder().resolve("images"));
        this.starter = new ProcessStarter(cluster, progress);
        this.progress = progress;
    }

    /** Starts whatever does not run, except the agents, which need the API to get a token. */
    public void startAllButAgents() throws IOException, InterruptedException {
        Prerequisites.require(cluster.layout().uplink());
        List<Path> archives = images.all();
        giveKubeconfigToSudoUser();
        cgroups.create();
        ClusterNetwork network = startNetwork();
        startUplink(network);
        startControlPlane(network);
        bootNodes(nodes(), network, archives);
    }

    /** Boots the nodes as empty machines that run only containerd, to test installations on. */
    public void startMachinesOnly() throws IOException, InterruptedException {
        Prerequisites.require(false);
        cgroups.create();
        bootNodes(nodes(), startNetwork(), images.all());
    }

    private void bootNodes(List<LocalNode> nodes, ClusterNetwork network, List<Path> archives)
            throws IOException, InterruptedException {
        for (LocalNode node : nodes) {
            node.boot();
            network.connect(node.name(), node.namespaces());
            node.writeResolvConf();
            node.startContainerd();
        }
        for (LocalNode node : nodes) {
            node.importOnce(archives);
        }
    }

    private ClusterNetwork startNetwork() throws IOException, InterruptedException {
        if (processes.find(NETWORK).isEmpty()) {
            // Whatever still runs is tied to the lost namespace. Pods and containerd are not, and
            // restarted agents restore the routes between the nodes.
            var stale = new ArrayList<>(processes.controlPlaneNames());
            cluster.layout().nodes().forEach(node -> stale.add(ClusterProcesses.agentOf(node)));
            processes.stopServersLast(stale, _ -> {});
        }
        var placement = new Placement(cgroups.controlPlane(), List.of("unshare", "--net", "--"), 0);
        ProcessHandle holder = starter.ensure(NETWORK, placement, List.of("sleep", "infinity"));
        starter.await(NETWORK, () -> Namespaces.isInOtherNetwork(holder));
        var network = new ClusterNetwork(Namespaces.of(holder), new AddressPlan(cluster.layout()));
        network.configure();
        return network;
    }

    private void startUplink(ClusterNetwork network) throws IOException, InterruptedException {
        if (cluster.layout().uplink()) {
            network.masqueradeUplink();
            starter.ensure(
                    UPLINK, Placement.onHost(cgroups.controlPlane()), network.uplinkCommand());
            starter.await(UPLINK, network::hasUplink);
        } else {
            processes.stop(List.of(UPLINK), _ -> {});
        }
    }

    private void startControlPlane(ClusterNetwork network)
            throws IOException, InterruptedException {
        var inside = Placement.inNetwork(cgroups.controlPlane(), network.namespaces());
        for (var server : cluster.layout().servers()) {
            starter.ensure(server.name(), inside, processes.command(server.name()));
        }
        starter.ensure(BALANCER, inside, processes.command(BALANCER));
        starter.ensure(
                RELAY,
                Placement.onHost(cgroups.controlPlane()),
                List.of(cluster.launcher().toString(), RELAY, "--dir=" + cluster.folder()));
    }

    /**
     * Starts the agents that do not run, each with a new bootstrap token. The API must be ready.
     */
    public void startAgents(InstantSource clock) throws IOException, InterruptedException {
        var stopped = new ArrayList<LocalNode>();
        for (LocalNode node : nodes()) {
            if (starter.findAndReport(ClusterProcesses.agentOf(node.name())).isEmpty()) {
                stopped.add(node);
            }
        }
        if (!stopped.isEmpty()) {
            String caHash = ClusterTokens.caHash(cluster.admin().ca()).toString();
            for (LocalNode node : stopped) {
                node.startAgent(createToken(node, clock), caHash);
            }
        }
    }

    /** After a restore the Node exists, and its agent has no certificate. */
    private String createToken(LocalNode node, InstantSource clock)
            throws IOException, InterruptedException {
        var servers =
                cluster.layout().servers().stream().map(server -> server.api().url()).toList();
        var adminTls = Endpoint.adminTls(cluster.pkiFolder());
        try (var transport = new HttpTransport(HttpTransportConfig.of(servers, adminTls))) {
            var expiration = Optional.of(clock.instant().plus(TOKEN_LIFETIME));
            return new ClusterTokens(new ApiClient(transport), cluster.admin().ca().getParent())
                    .create(false, expiration, Optional.of(node.name()))
                    .bootstrap()
                    .text();
        } catch (ApiUnreachableException | ApiClientException e) {
            throw new IOException("cannot create a bootstrap token: " + e.getMessage(), e);
        }
    }

    /** Starts a server that waits to be added to the store. */
    public void startJoining(String server) throws IOException, InterruptedException {
        Prerequisites.requireRoot();
        List<String> command = processes.joiningCommand(server);
        starter.start(
                server, Placement.inNetwork(cgroups.controlPlane(), requireNetwork()), command);
    }

    /** Starts one server of a running cluster, unless it runs. */
    public void startServer(String server) throws IOException, InterruptedException {
        var inside = Placement.inNetwork(cgroups.controlPlane(), requireNetwork());
        starter.ensure(server, inside, processes.command(server));
    }

    /** Starts an agent that does not run. It needs the API only if its node has just booted. */
    public void startAgent(String name, InstantSource clock)
            throws IOException, InterruptedException {
        LocalNode node = node(name);
        Optional<String> last = node.findToken();
        node.startAgent(
                last.isPresent() ? last.get() : createToken(node, clock),
                ClusterTokens.caHash(cluster.admin().ca()).toString());
    }

    /** Ends all processes and namespaces of one node, and boots it again. */
    public void reboot(String name, InstantSource clock) throws IOException, InterruptedException {
        LocalNode node = node(name);
        var network = new ClusterNetwork(requireNetwork(), new AddressPlan(cluster.layout()));
        String token = createToken(node, clock);
        processes.stop(List.of(ClusterProcesses.agentOf(name)), _ -> {});
        node.powerOff();
        processes.stop(ClusterProcesses.namesOf(name), _ -> {});
        bootNodes(List.of(node), network, images.all());
        node.startAgent(token, ClusterTokens.caHash(cluster.admin().ca()).toString());
    }

    private Namespaces requireNetwork() throws IOException {
        ProcessHandle holder =
                processes
                        .find(NETWORK)
                        .orElseThrow(() ->
                                new RejectedException(
                                        "the cluster is not running; start it with: sudo "
                                                + CommandHint.of("up", cluster.folder())));
        return Namespaces.of(holder);
    }

    /** Imports an archive into every node, and keeps it for later boots if all accept it. */
    public void importImages(Path archive) throws IOException, InterruptedException {
        Prerequisites.requireRoot();
        for (LocalNode node : nodes()) {
            node.requireContainerd();
        }
        try (var staged = images.stage(archive)) {
            for (LocalNode node : nodes()) {
                node.importArchive(staged.file());
            }
            staged.keep();
            staged.names().forEach(name -> progress.accept(name, "imported"));
        }
    }

    /** Checks an archive as {@link #importImages} does, and returns the names of its images. */
    public SortedSet<String> imageNames(Path archive) throws IOException, InterruptedException {
        try (var staged = images.stage(archive)) {
            return staged.names();
        }
    }

    /** Powers the nodes off, stops the control plane, and removes all cgroups. */
    public void stop(Consumer<String> stopped) throws IOException, InterruptedException {
        Prerequisites.requireRoot();
        for (LocalNode node : nodes()) {
            boolean running = processes.find(node.name()).isPresent();
            node.powerOff();
            processes.stop(ClusterProcesses.namesOf(node.name()), _ -> {});
            stopped.accept(node.name() + (running ? " stopped" : " was not running"));
        }
        processes.stopServersLast(processes.controlPlaneNames(), stopped);
        cgroups.destroy();
    }

    /** The user who ran {@code sudo ./trireme up} wants to run kubectl without sudo. */
    private void giveKubeconfigToSudoUser() throws IOException {
        String user = System.getenv().getOrDefault("SUDO_UID", "");
        if (user.matches("[0-9]{1,9}")) {
            Files.setAttribute(
                    cluster.kubeconfig(),
                    "unix:uid",
                    Integer.parseInt(user),
                    LinkOption.NOFOLLOW_LINKS);
        }
    }

    private List<LocalNode> nodes() throws IOException {
        var nodes = new ArrayList<LocalNode>();
        for (String name : cluster.layout().nodes()) {
            nodes.add(node(name));
        }
        return nodes;
    }

    private LocalNode node(String name) throws IOException {
        return new LocalNode(cluster, name, cgroups.node(name), starter);
    }
}
