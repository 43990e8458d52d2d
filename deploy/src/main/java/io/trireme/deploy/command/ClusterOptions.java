package io.trireme.deploy.command;

import io.trireme.deploy.cluster.LocalCluster;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.DefaultCluster;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.install.MachineFiles;

import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The options of every command that works on a local cluster. */
final class ClusterOptions {
    @Option(
            names = "--dir",
            scope = ScopeType.INHERIT,
            paramLabel = "DIR",
            description =
                    "the cluster's directory (default: .trireme in the checkout, or ~/.trireme with a package)")
    private Path folder;

    @Option(
            names = "--kubeconfig",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description =
                    "where `up`, a restore or an import writes the administrator's kubeconfig (default: the"
                            + " previous location; trireme.kubeconfig in the checkout,"
                            + " or in DIR with --dir or a package); other commands"
                            + " fail if it names another cluster than theirs")
    private Path kubeconfig;

    /** The check runs once, because the command itself may replace the CA or stop a server. */
    private boolean kubeconfigChecked;

    private interface KubeconfigCheck {
        void run(Path file) throws IOException;
    }

    /** The directory that {@code --dir} names. */
    Optional<Path> named() {
        return Optional.ofNullable(folder).map(ClusterOptions::absolute);
    }

    /**
     * The existing local cluster.
     *
     * @throws ConfigException if there is none, or {@code --kubeconfig} names another
     */
    LocalCluster local() throws IOException {
        LocalCluster cluster = LocalCluster.require(place());
        checkKubeconfig(file -> NamedKubeconfig.requireOf(file, cluster));
        return cluster;
    }

    /**
     * @throws ConfigException if {@code --kubeconfig} names another cluster than this server's
     */
    void requireKubeconfigOf(Path configuration) {
        checkKubeconfig(
                file ->
                        NamedKubeconfig.requireOf(
                                file, ServerConfig.load(configuration, List.of())));
    }

    private void checkKubeconfig(KubeconfigCheck check) {
        if (kubeconfig != null && !kubeconfigChecked) {
            try {
                check.run(absolute(kubeconfig));
            } catch (IOException | IllegalArgumentException e) {
                throw new ConfigException(
                        "cannot compare --kubeconfig with this machine's cluster: " + e, e);
            }
            kubeconfigChecked = true;
        }
    }

    /** For a command that writes the kubeconfig. The others call {@link #local}. */
    LocalCluster.Place place() {
        return place(Optional.ofNullable(folder), Optional.ofNullable(kubeconfig));
    }

    static LocalCluster.Place place(Optional<Path> folder, Optional<Path> kubeconfig) {
        Path home = DefaultCluster.home();
        Path cluster = folder.map(ClusterOptions::absolute).orElseGet(DefaultCluster::directory);
        var named = folder.or(DefaultCluster::findPackageDirectory);
        return new LocalCluster.Place(
                cluster,
                kubeconfig.map(ClusterOptions::absolute),
                (named.isEmpty() ? home : cluster).resolve("trireme.kubeconfig"),
                Path.of(
                        System.getProperty(
                                "trireme.launcher", home.resolve("trireme").toString())));
    }

    boolean isGiven() {
        return folder != null || kubeconfig != null;
    }

    private boolean isLocal() {
        return folder != null || Files.exists(place().folder());
    }

    /** Whether this machine is a worker, and no local cluster exists or was named. */
    boolean isWorker() {
        boolean worker = !isLocal() && MachineFiles.SYSTEM.isWorker();
        if (worker) {
            checkKubeconfig(file -> NamedKubeconfig.requireOfWorker(file, MachineFiles.SYSTEM));
        }
        return worker;
    }

    /** The configuration of this machine's server, unless a local cluster exists or was named. */
    Optional<Path> installedServer() {
        if (isWorker()) {
            throw new ConfigException("this machine is a worker; run this command on a server");
        }
        return Optional.of(MachineFiles.SYSTEM.serverConfig())
                .filter(file -> !isLocal() && !Files.notExists(file));
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }
}
