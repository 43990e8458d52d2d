package io.trireme.deploy.command.local;

import io.trireme.config.CommandHint;
import io.trireme.config.ConfigException;
import io.trireme.config.PathKeys;
import io.trireme.config.ShellText;
import io.trireme.deploy.command.ClusterOptions;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.WaitOption;
import io.trireme.machine.cluster.ClusterReadiness;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.cluster.LocalCluster.Shape;
import io.trireme.machine.cluster.LocalSettings;
import io.trireme.machine.cluster.LocalStatus;
import io.trireme.machine.cluster.NodeRuntime;
import io.trireme.machine.localnodes.ContainerdCluster;
import io.trireme.machine.localnodes.Prerequisites;
import io.trireme.operations.status.StatusSummary;
import io.trireme.operations.status.StatusTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;

/** Starts the local cluster, or what of it does not run, and waits until it serves. */
@Command(
        name = "up",
        description = {
            "Starts a cluster on this machine, or restarts its stopped processes.",
            "It has servers, a balancer in front of them, and hollow nodes, which run no containers,",
            "or with --runtime containerd real nodes.",
            "It keeps lines that you add to a server's server.yaml."
        },
        mixinStandardHelpOptions = true)
public final class UpCommand implements Callable<Integer> {
    private static final Set<Integer> SERVER_COUNTS = new TreeSet<>(Set.of(1, 3, 5));
    private static final int NODES_MAX = 100;

    @Mixin private ClusterOptions options;
    @Mixin private ProgressDisplay display;

    @Option(
            names = "--servers",
            paramLabel = "N",
            description = "1, 3 or 5 servers (default: the current number; 3 for a new cluster)")
    private Optional<Integer> servers = Optional.empty();

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "0 to 100 nodes (default: the current number; 3 for a new cluster)")
    private Optional<Integer> nodes = Optional.empty();

    @Option(
            names = "--runtime",
            paramLabel = "RUNTIME",
            description =
                    "hollow, or containerd for nodes that run containers, which needs root (default: the cluster's; hollow for a new cluster)")
    private Optional<NodeRuntime> runtime = Optional.empty();

    @Option(
            names = "--uplink",
            negatable = true,
            description =
                    "let real nodes and their pods connect to the outside, for example to pull images (default: as before; off for a new cluster)")
    private Optional<Boolean> uplink = Optional.empty();

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description =
                    "the balancer's port, 0 for any free one (default: 6443 if free,"
                            + " else any); a cluster keeps the port it was created with")
    private Optional<Integer> port = Optional.empty();

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = WaitOption.Converter.class,
            description = "how long to wait until the cluster is ready (default: 2m)")
    private Duration limit = Duration.ofMinutes(2);

    @Option(
            names = "--join",
            paramLabel = "NAME",
            description =
                    "start only this server, which was removed and whose data directory"
                            + " is gone, and exit once it is waiting for store member add")
    private Optional<String> joining = Optional.empty();

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "set a configuration key on all servers; the cluster keeps it")
    private Map<String, String> set = Map.of();

    @Option(
            names = "--unset",
            paramLabel = "KEY",
            description = "remove a configuration key from all servers")
    private List<String> unset = List.of();

    /** For trying out {@code init} and {@code join}: real nodes that run only containerd. */
    @Option(names = "--machines-only", hidden = true)
    private boolean machinesOnly;

    @Option(names = "--dry-run", description = "print the plan, and change nothing")
    private boolean dryRun;

    private record Report(String directory, String kubeconfig, String server) {}

    @Override
    public Integer call() throws IOException, InterruptedException {

        if (servers.isPresent() && !SERVER_COUNTS.contains(servers.get())) {
            throw new ConfigException("--servers must be 1, 3 or 5, not " + servers.get());
        }
        if (nodes.isPresent() && (nodes.get() < 0 || nodes.get() > NODES_MAX)) {
            throw new ConfigException(
                    "--nodes must be from 0 to " + NODES_MAX + ", not " + nodes.get());
        }
        if (port.orElse(0) < 0 || port.orElse(0) > 65_535) {
            throw new ConfigException("--port must be from 0 to 65535, not " + port.get());
        }
        if (joining.isPresent() && (!set.isEmpty() || !unset.isEmpty())) {
            throw new ConfigException("--join cannot be combined with --set or --unset");
        }
        if (dryRun) {
            return display.dryRun("the cluster in " + options.place().folder(), plan());
        }
        var out = display.results();
        if (joining.isPresent()) {
            join(joining.get(), out);
        } else if (machinesOnly) {
            if (!runtime.equals(Optional.of(NodeRuntime.containerd))) {
                throw new ConfigException("--machines-only needs --runtime containerd");
            }
            start(InstantSource.system());
        } else {
            up(out);
        }
        out.flush();
        var cluster = LocalCluster.require(options.place());
        String server = "https://" + cluster.layout().balancer();
        display.report(
                new Report(cluster.folder().toString(), cluster.kubeconfig().toString(), server));
        return 0;
    }

    private List<String> plan() throws IOException {
        if (joining.isPresent()) {
            var _ = options.local().processes().joiningCommand(joining.get());
            return List.of("start " + joining.get() + ", which then waits to be added");
        }
        var place = checkedPlace();
        var shape = new Shape(servers, nodes, port, runtime, uplink);
        var cluster = LocalCluster.plan(place, shape, RandomGenerator.getDefault());
        var steps = new ArrayList<String>();
        if (!cluster.exists()) {
            steps.add("create it, and write " + cluster.kubeconfig());
        }
        LocalSettings.requirePodNetworkCanChange(cluster, PathKeys.withAbsolutePaths(set), unset);
        LocalSettings.plan(cluster, PathKeys.withAbsolutePaths(set), unset)
                .forEach(text -> steps.add("change " + text.file()));
        for (String name : cluster.processes().names()) {
            if (cluster.processes().find(name).isEmpty()) {
                steps.add("start " + name);
            }
        }
        return steps;
    }

    private void up(PrintWriter out) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        var clock = InstantSource.system();
        var cluster = start(clock);

        StatusSummary diagnosis;
        try (var reader = LocalStatus.reader(cluster)) {
            var readiness = new ClusterReadiness(cluster, reader, limit, display::step);
            if (cluster.layout().hasRealNodes()) {
                readiness.awaitControlPlane();
                try (var _ = LocalCluster.lock(cluster.folder())) {
                    containerd(cluster).startAgents(clock);
                }
            }
            readiness.await();
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            out.printf("%nReady in %.1f s.%n%n", seconds);
            diagnosis =
                    StatusSummary.afterStart(reader).map(one -> LocalStatus.adapt(one, cluster));
            out.println(StatusTable.details(diagnosis.status(), clock.instant()));
        }
        out.println("Next:");
        out.println("  export KUBECONFIG=" + ShellText.quoted(cluster.kubeconfig().toString()));
        out.println("  kubectl get nodes -o wide");
        String dir =
                options.named().map(one -> " --dir " + ShellText.quoted(one.toString())).orElse("");
        out.println("  " + CommandHint.of("console" + dir));
        out.println("\n" + diagnosis.problemText() + diagnosis.summary());
    }

    private void join(String server, PrintWriter out) throws IOException, InterruptedException {
        var cluster = options.local();
        try (var _ = LocalCluster.lock(cluster.folder())) {
            if (cluster.layout().hasRealNodes()) {
                containerd(cluster).startJoining(server);
            } else {
                display.step(
                        server, "started, pid " + cluster.processes().startJoining(server).pid());
            }
        }

        try (var reader = LocalStatus.reader(cluster)) {
            new ClusterReadiness(cluster, reader, limit, display::step).awaitAnswer(server);
        }
        out.println(
                "It is waiting to join. Next: "
                        + CommandHint.of("store member add " + server, cluster.folder()));
    }

    private ContainerdCluster containerd(LocalCluster cluster) {
        return new ContainerdCluster(cluster, display::step);
    }

    private LocalCluster.Place checkedPlace() throws IOException {
        var place = options.place();
        if (runtime.equals(Optional.of(NodeRuntime.containerd))) {
            Prerequisites.require(uplink.orElse(false));
        }
        place.refuseForeignKubeconfig();
        return place;
    }

    private LocalCluster start(InstantSource clock) throws IOException, InterruptedException {
        var place = checkedPlace();
        try (var _ = LocalCluster.lock(place.folder())) {
            var cluster =
                    LocalCluster.openOrCreate(
                            place,
                            new Shape(servers, nodes, port, runtime, uplink),
                            clock,
                            RandomGenerator.getDefault());
            display.step("cluster", cluster.folder().toString());
            if (!cluster.launcher().equals(place.launcher())) {
                display.step(
                        "build",
                        "%s, as `upgrade apply` left it; to use this command's, run `down` and delete %s"
                                .formatted(
                                        cluster.launcher().getParent(),
                                        cluster.folder().resolve(LocalCluster.BUILDS)));
            }
            changeSettings(cluster);
            if (machinesOnly) {
                containerd(cluster).startMachinesOnly();
                return cluster;
            }
            if (cluster.layout().hasRealNodes()) {
                containerd(cluster).startAllButAgents();
                return cluster;
            }
            for (String name : cluster.processes().names()) {
                boolean running = cluster.processes().find(name).isPresent();
                long pid = cluster.processes().start(name).pid();
                display.step(name, (running ? "running" : "started") + ", pid " + pid);
            }
            return cluster;
        }
    }

    private void changeSettings(LocalCluster cluster) throws IOException {
        cluster.resetKeys()
                .forEach(key -> display.step("settings", "reset " + key + ": `up` sets this key"));
        LocalSettings.requirePodNetworkCanChange(cluster, PathKeys.withAbsolutePaths(set), unset);
        if (LocalSettings.change(cluster, PathKeys.withAbsolutePaths(set), unset)) {
            boolean running = false;
            for (var server : cluster.layout().servers()) {
                running |= cluster.processes().find(server.name()).isPresent();
            }
            display.step(
                    "settings",
                    running ? "saved; running servers use them after `down` and `up`" : "saved");
        }
    }
}
