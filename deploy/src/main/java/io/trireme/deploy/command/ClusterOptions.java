package io.trireme.deploy.command;

import io.trireme.deploy.cluster.LocalCluster;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.DefaultCluster;
import io.trireme.deploy.install.MachineFiles;

import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

import java.nio.file.Files;
import java.nio.file.Path;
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
                    "where `up` writes the administrator's kubeconfig (default: the"
                            + " previous location; trireme.kubeconfig in the checkout,"
                            + " or in DIR with --dir or a package)")
    private Path kubeconfig;

    /** The directory that {@code --dir} names. */
    Optional<Path> named() {
        return Optional.ofNullable(folder).map(ClusterOptions::absolute);
    }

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

    private boolean isLocal() {
        return folder != null || Files.exists(place().folder());
    }

    /** Whether this machine is a worker, and no local cluster exists or was named. */
    boolean isWorker() {
        return !isLocal() && MachineFiles.SYSTEM.isWorker();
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
