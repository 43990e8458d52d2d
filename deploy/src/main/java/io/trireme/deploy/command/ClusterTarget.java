package io.trireme.deploy.command;

import com.google.common.base.Suppliers;
import com.google.common.collect.Comparators;

import io.trireme.config.CommandHint;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.ShellText;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.admin.RemoteCluster;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.operations.status.StatusReader;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The cluster that a command works on: the one that a flag names, else that of {@code KUBECONFIG},
 * else this machine's own, else that of {@code ~/.kube/config}. It is chosen once, because the
 * command itself may replace the CA or stop a server.
 */
public final class ClusterTarget {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description =
                    "use the local cluster in this directory (default: that of trireme up, if it exists)")
    private Path directory;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description =
                    "use the cluster of this server configuration, with the certificates in its pki-dir (default without a local cluster: /etc/trireme/server.yaml)")
    private Path configuration;

    @Option(
            names = "--kubeconfig",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description =
                    "use the cluster and the user of this kubeconfig (default: KUBECONFIG, else this machine's cluster, else ~/.kube/config)")
    private Path kubeconfig;

    @Option(
            names = "--context",
            paramLabel = "NAME",
            scope = ScopeType.INHERIT,
            description = "use this context of the kubeconfig (default: its current context)")
    private String context;

    private final DefaultClusters defaults;
    private boolean chosen;
    private boolean remote;
    private Optional<NamedKubeconfig> named = Optional.empty();
    private Optional<OwnCluster> own = Optional.empty();

    /** Shared by all clients, so that an exec plugin runs once. */
    private final Supplier<Endpoint> namedEndpoint =
            Suppliers.memoize(() -> named.orElseThrow().endpoint());

    ClusterTarget() {
        this(DefaultClusters.ofThisProcess());
    }

    ClusterTarget(DefaultClusters defaults) {
        this.defaults = defaults;
    }

    private void choose() {
        if (chosen) {
            return;
        }
        try {
            if (kubeconfig != null || context != null) {
                chooseByKubeconfig();
            } else if (isNamed()) {
                own = findFlagged();
            } else {
                chooseDefault();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        chosen = true;
    }

    private Optional<OwnCluster> findFlagged() throws IOException {
        if (configuration == null) {
            return directory == null
                    ? Optional.empty()
                    : Optional.of(DefaultClusters.localIn(directory));
        }
        var server = new OwnCluster.OfServer(configuration);
        if (directory != null
                && !DefaultClusters.localIn(directory)
                        .cluster()
                        .layout()
                        .clusterId()
                        .equals(server.config().clusterId())) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--dir and --config name different clusters; give one of them");
        }
        return Optional.of(server);
    }

    /**
     * An administrator's kubeconfig of a cluster on this machine selects its files, which also work
     * while it is down.
     */
    private void chooseByKubeconfig() throws IOException {
        own = findFlagged();
        if (context == null
                && own.orElse(null) instanceof OwnCluster.Local local
                && local.isDamagedWith(kubeconfig)) {
            return;
        }
        NamedKubeconfig file = readKubeconfig();
        named = Optional.of(file);
        if (own.isPresent()) {
            file.requireOf(own.get());
        } else {
            own = defaults.findOwn(file);
        }
        remote = own.isEmpty() || !file.isAdministrator();
    }

    private void chooseDefault() throws IOException {
        List<OwnCluster> here = defaults.own();
        if (!here.isEmpty() && defaults.hasKubeconfigVariable()) {
            own = defaults.findByVariable(here);
            if (own.isEmpty()) {
                chooseByKubeconfig();
            }
            if (own.isEmpty()) {
                note(
                        "Using %s from KUBECONFIG, not %s."
                                .formatted(named.orElseThrow().name(), here.getFirst().name()));
            }
        } else if (!here.isEmpty()) {
            own = Optional.of(here.getFirst());
            List<String> others = defaults.others(here);
            if (!others.isEmpty()) {
                note(
                        "Using %s, not %s."
                                .formatted(here.getFirst().name(), String.join(" or ", others)));
            }
        } else if (!defaults.kubeconfigs().isEmpty()) {
            chooseByKubeconfig();
            if (defaults.isWorker()) {
                note("This machine is a worker. Using " + named.orElseThrow().name() + ".");
            }
        } else if (defaults.isWorker()) {
            throw new ConfigException(
                    "this machine is a worker; run this command on a server, or give --kubeconfig");
        } else {
            own = Optional.of(DefaultClusters.localIn(defaults.local()));
        }
    }

    /**
     * Skips a server whose credentials this user cannot read, for a command that changes nothing.
     */
    public void preferKubeconfig() throws IOException {
        boolean usable =
                Files.isReadable(defaults.local())
                        || Files.isReadable(defaults.machine().adminKubeconfig());
        if (!isNamed() && !usable && !defaults.kubeconfigs().isEmpty()) {
            chooseByKubeconfig();
            chosen = true;
        }
    }

    private NamedKubeconfig readKubeconfig() {
        if (context != null && context.isBlank()) {
            throw new ParameterException(spec.commandLine(), "--context must not be empty");
        }
        List<Path> files = kubeconfig == null ? defaults.kubeconfigs() : List.of(kubeconfig);
        if (files.isEmpty()) {
            throw new ConfigException(
                    defaults.hasKubeconfigVariable()
                            ? "no file of KUBECONFIG exists; unset it, or give --kubeconfig"
                            : "there is no ~/.kube/config; give --kubeconfig");
        }
        return NamedKubeconfig.read(files, Optional.ofNullable(context));
    }

    private void note(String line) {
        spec.commandLine().getErr().println(line);
        spec.commandLine().getErr().flush();
    }

    /** Whether a flag names the cluster. */
    public boolean isNamed() {
        return directory != null || configuration != null || kubeconfig != null || context != null;
    }

    /** Whether this machine is a worker, and no local cluster exists or was named. */
    public boolean isWorker() {
        return !isNamed() && defaults.isWorker();
    }

    /** Whether the command acts as a kubeconfig's user, and not with the cluster's files. */
    public boolean isRemote() {
        choose();
        return remote;
    }

    /** The cluster's name in plans and prompts. */
    public String name() {
        return isRemote() ? named.orElseThrow().name() : own.orElseThrow().name();
    }

    /** Names the cluster on standard error, for a command that has no plan to name it in. */
    public void announce() {
        note("Cluster: " + name());
    }

    /** The namespace to use if the command names none. */
    public String namespace() {
        choose();
        // KUBECONFIG may have selected a cluster's files, and its context still counts.
        return named.or(() -> isNamed() ? Optional.empty() : defaults.findVariableContext())
                .flatMap(file -> file.context().findNamespace())
                .orElse("default");
    }

    /** The cluster's one address, for a command that stays with the server that it reaches. */
    public Endpoint endpoint() {
        requireNotDisplaced();
        return named.isPresent() ? namedEndpoint.get() : Endpoint.asAdmin(own().api(), pkiDir());
    }

    public AdminClient client() {
        return client(AdminClient.TIMEOUT);
    }

    /** A client that moves to another server when one fails. */
    public AdminClient client(Duration timeout) {
        requireNotDisplaced();
        if (isRemote()) {
            var cluster = new RemoteCluster(endpoint(), timeout);
            return new AdminClient(cluster, cluster, timeout);
        }
        return StatusReader.client(
                () -> own().servers(Comparators.min(timeout, StatusReader.TIMEOUT)), timeout);
    }

    public StatusReader statusReader(Duration timeout) {
        return StatusReader.of(
                isRemote() ? new RemoteCluster(endpoint(), timeout) : () -> own().servers(timeout),
                timeout);
    }

    /** Keeps a call for a stopped cluster from reaching its restored copy. */
    public void requireNotDisplaced() {
        if (findOwn().filter(OwnCluster::isDisplaced).isPresent()) {
            throw new RejectedException(
                    "%s is stopped, and something else listens at %s. Nothing was changed. If that is another cluster, name it with --dir"
                            .formatted(own().name(), own().api()));
        }
    }

    /** A command line for the same cluster, to be shown to the user. */
    public String hint(String arguments) {
        if (isRemote()) {
            return CommandHint.of(
                            arguments
                                    + " "
                                    + defaults.flags(
                                            named.orElseThrow(), Optional.ofNullable(kubeconfig)))
                    .strip();
        }
        return switch (own()) {
            case OwnCluster.Local(var cluster) -> CommandHint.of(arguments, cluster.folder());
            case OwnCluster.OfServer(var file) ->
                    "trireme "
                            + arguments
                            + (isNamed() ? " --config " + ShellText.quoted(file.toString()) : "");
        };
    }

    /** The kubeconfig by which the cluster was chosen. */
    public Optional<NamedKubeconfig> findKubeconfig() {
        choose();
        return named;
    }

    /** The cluster of {@code trireme up}, if the command uses the files of one. */
    public Optional<LocalCluster> findLocal() {
        return !isRemote() && own() instanceof OwnCluster.Local(var cluster)
                ? Optional.of(cluster)
                : Optional.empty();
    }

    public Optional<OwnCluster> findOwn() {
        choose();
        return own;
    }

    /**
     * The cluster's files. The methods below need them too.
     *
     * @throws ConfigException if they are not on this machine
     */
    public OwnCluster own() {
        if (findOwn().isEmpty()) {
            try {
                OwnCluster here =
                        defaults.own().stream()
                                .findFirst()
                                .orElseThrow(() ->
                                        new ConfigException(
                                                "this command needs the files of "
                                                        + name()
                                                        + "; run it on a server, or name a local cluster with --dir"));
                named.orElseThrow().requireOf(here);
                own = Optional.of(here);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return own.orElseThrow();
    }

    /** Empty for a local cluster. */
    public Optional<Path> serverFile() {
        return own() instanceof OwnCluster.OfServer(var file)
                ? Optional.of(file)
                : Optional.empty();
    }

    /** Empty for a local cluster. */
    public Optional<ServerConfig> server() {
        return serverFile().map(file -> ServerConfig.load(file, List.of()));
    }

    public LocalCluster local() {
        if (own() instanceof OwnCluster.Local(var cluster)) {
            return cluster;
        }
        throw new ConfigException("this command needs a local cluster; name one with --dir");
    }

    public List<ServerConfig> serversHere() {
        return own().configurations();
    }

    public Path pkiDir() {
        return own().pkiDir();
    }
}
