package io.trireme.deploy.command;

import io.trireme.config.ConfigException;
import io.trireme.config.DefaultCluster;
import io.trireme.config.ShellText;
import io.trireme.config.pki.ClusterPki;
import io.trireme.machine.cluster.ClusterLayout;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.install.MachineFiles;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * The clusters that a command without flags could mean.
 *
 * @param local the directory of {@code trireme up}
 */
record DefaultClusters(Path local, MachineFiles machine, Map<String, String> environment) {
    static DefaultClusters ofThisProcess() {
        return new DefaultClusters(
                DefaultCluster.directory(), MachineFiles.SYSTEM, System.getenv());
    }

    /** The local cluster and this machine's server, in the order of their precedence. */
    List<OwnCluster> own() throws IOException {
        var own = new ArrayList<OwnCluster>();
        // A directory that has lost its cluster is an error on a server, and never selects that
        // server.
        boolean server = !Files.notExists(machine.serverConfig()) && !machine.isWorker();
        if (Files.exists(local) && (server || ClusterLayout.find(local).isPresent())) {
            own.add(localIn(local));
        }
        if (server) {
            own.add(new OwnCluster.OfServer(machine.serverConfig()));
        }
        return own;
    }

    /** The cluster that a kubeconfig names, if this user can read its files. */
    Optional<OwnCluster> findOwn(NamedKubeconfig kubeconfig) {
        try {
            for (OwnCluster cluster : own()) {
                if (kubeconfig.names(cluster)
                        && !cluster.isDisplaced()
                        && Files.isReadable(ClusterPki.admin(cluster.pkiDir()).key())) {
                    return Optional.of(cluster);
                }
            }
        } catch (ConfigException | IOException _) {
            // The kubeconfig works without files that are damaged, or another user's.
        }
        return Optional.empty();
    }

    /**
     * The cluster whose own kubeconfig is the only file of {@code KUBECONFIG}. Commands must be
     * able to repair it while that file is missing, or has an address that is down.
     */
    Optional<OwnCluster> findByVariable(List<OwnCluster> here) throws IOException {
        Path file = Path.of(environment.get("KUBECONFIG")).toAbsolutePath().normalize();
        for (OwnCluster cluster : here) {
            Path its =
                    cluster instanceof OwnCluster.Local(var started)
                            ? started.kubeconfig()
                            : machine.adminKubeconfig();
            if (file.equals(its) && !hasAnotherCa(cluster)) {
                return Optional.of(cluster);
            }
        }
        return Optional.empty();
    }

    /** Other programs add their contexts to the file of {@code KUBECONFIG}, and select them. */
    private boolean hasAnotherCa(OwnCluster cluster) throws IOException {
        Optional<NamedKubeconfig> current =
                Files.isReadable(cluster.ca()) ? findVariableContext() : Optional.empty();
        return current.isPresent()
                && (current.get().cas().isEmpty() || !current.get().trusts(cluster.ca()));
    }

    /** The current context of {@code KUBECONFIG}, if that names a readable file with content. */
    Optional<NamedKubeconfig> findVariableContext() {
        return Optional.of(kubeconfigs())
                .filter(_ -> hasKubeconfigVariable())
                .filter(files -> files.stream().anyMatch(DefaultClusters::hasContent))
                .map(files -> NamedKubeconfig.read(files, Optional.empty()));
    }

    private static boolean hasContent(Path file) {
        return Files.isReadable(file) && file.toFile().length() > 0;
    }

    static OwnCluster.Local localIn(Path directory) throws IOException {
        return new OwnCluster.Local(
                LocalCluster.require(
                        ClusterOptions.place(Optional.of(directory), Optional.empty())));
    }

    boolean isWorker() {
        return !Files.exists(local) && machine.isWorker();
    }

    boolean hasKubeconfigVariable() {
        return !environment.getOrDefault("KUBECONFIG", "").isBlank();
    }

    /**
     * The files of {@code KUBECONFIG} if that is set, else {@code ~/.kube/config}. As for kubectl,
     * missing files are skipped.
     */
    List<Path> kubeconfigs() {
        Stream<Path> files =
                hasKubeconfigVariable()
                        ? Stream.of(environment.get("KUBECONFIG").split(File.pathSeparator))
                                .filter(name -> !name.isBlank())
                                .map(Path::of)
                        : Stream.of(
                                Path.of(
                                        environment.getOrDefault(
                                                "HOME", System.getProperty("user.home")),
                                        ".kube",
                                        "config"));
        return files.filter(Files::exists).toList();
    }

    /**
     * The flags that select a context again. The name alone is not enough: {@code KUBECONFIG} may
     * be set for one command, and the kubeconfigs of local clusters have the same name.
     */
    String flags(NamedKubeconfig chosen, Optional<Path> flagged) {
        var flags = new StringJoiner(" ");
        List<Path> variable = hasKubeconfigVariable() ? kubeconfigs() : List.of();
        flagged.or(() -> variable.stream().findFirst().filter(_ -> variable.size() == 1))
                .ifPresent(file -> flags.add("--kubeconfig " + ShellText.quoted(file.toString())));
        if (!chosen.context().name().isEmpty()) {
            flags.add("--context " + ShellText.quoted(chosen.context().name()));
        }
        return flags.toString();
    }

    /** Describes the clusters that could be meant besides the first of {@link #own}. */
    List<String> others(List<OwnCluster> own) {
        var others = new ArrayList<String>();
        if (own.size() > 1) {
            others.add("this machine's server (--config " + machine.serverConfig() + ")");
        }
        try {
            if (!kubeconfigs().isEmpty()) {
                var usual = NamedKubeconfig.read(kubeconfigs(), Optional.empty());
                if (!usual.names(own.getFirst())) {
                    others.add(
                            "%s (%s)"
                                    .formatted(
                                            usual.server().url(), flags(usual, Optional.empty())));
                }
            }
        } catch (ConfigException | IOException _) {
            // A kubeconfig that is not used must not fail the command.
        }
        return others;
    }
}
