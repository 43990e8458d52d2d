package io.trireme.deploy.command;

import io.trireme.config.ConfigException;
import io.trireme.config.DefaultCluster;
import io.trireme.machine.cluster.LocalCluster;

import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The options of the commands that create, stop or look into a local cluster. */
public final class ClusterOptions {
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

    /** The directory that {@code --dir} names. */
    public Optional<Path> named() {
        return Optional.ofNullable(folder).map(ClusterOptions::absolute);
    }

    /**
     * The existing local cluster.
     *
     * @throws ConfigException if there is none, or {@code --kubeconfig} names another
     */
    public LocalCluster local() throws IOException {
        LocalCluster cluster = LocalCluster.require(place());
        var own = new OwnCluster.Local(cluster);
        if (kubeconfig != null && !kubeconfigChecked && !own.isDamagedWith(kubeconfig)) {
            NamedKubeconfig.read(List.of(kubeconfig), Optional.empty()).requireOf(own);
        }
        kubeconfigChecked = true;
        return cluster;
    }

    /** For a command that writes the kubeconfig. The others call {@link #local}. */
    public LocalCluster.Place place() {
        return place(Optional.ofNullable(folder), Optional.ofNullable(kubeconfig));
    }

    public static LocalCluster.Place place(Optional<Path> folder, Optional<Path> kubeconfig) {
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

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }
}
