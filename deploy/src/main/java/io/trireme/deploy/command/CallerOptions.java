package io.trireme.deploy.command;

import io.trireme.deploy.cluster.LocalCluster;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.pki.ApiAccess;
import io.trireme.deploy.pki.ClusterPki;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The options of a command that calls the API as a user: of a kubeconfig, or the administrator. */
final class CallerOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "ask the local cluster in this directory (default: that of trireme up)")
    private Optional<Path> directory = Optional.empty();

    @Option(
            names = "--config",
            paramLabel = "CONFIG",
            description =
                    "ask the server with this configuration; admin.crt and admin.key must be in its pki-dir")
    private Optional<Path> configuration = Optional.empty();

    @Option(
            names = "--kubeconfig",
            paramLabel = "FILE",
            description = "ask the cluster of this kubeconfig's current context")
    private Optional<Path> kubeconfig = Optional.empty();

    /** Without an option: the local cluster if there is one, else this machine's server. */
    ApiAccess access() throws IOException {
        if (configuration.isPresent() && kubeconfig.isPresent()) {
            throw new ParameterException(
                    spec.commandLine(), "give --config or --kubeconfig, not both");
        }
        if (kubeconfig.isPresent()) {
            return ApiAccess.ofKubeconfig(kubeconfig.get());
        }
        Optional<Path> file =
                configuration.or(
                        () ->
                                directory.isPresent()
                                        ? Optional.empty()
                                        : new ClusterOptions().installedServer());
        if (file.isPresent()) {
            var server = ServerConfig.load(file.get(), List.of());
            return ApiAccess.of(
                    server.ownApi(),
                    ClusterPki.admin(server.pkiDir()).require("copy the operator's admin.* there"));
        }
        var local = LocalCluster.require(ClusterOptions.place(directory, Optional.empty()));
        return ApiAccess.of(local.layout().balancer(), local.admin());
    }
}
