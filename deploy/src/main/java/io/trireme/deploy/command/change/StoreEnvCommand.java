package io.trireme.deploy.command.change;

import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.ShellText;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.ClusterPki.ClientFiles;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.operations.address.Membership;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** Prints what etcdctl needs to reach a cluster's store, for a shell to evaluate. */
@Command(
        name = "env",
        description = {
            "Prints the environment variables that connect etcdctl to a cluster's store.",
            "  eval \"$(./trireme store env)\"; etcdctl endpoint status -w table",
            "These credentials allow all reads and writes and bypass the API server's checks."
        },
        mixinStandardHelpOptions = true)
public final class StoreEnvCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private ClusterTarget cluster;
    @Mixin private ReportFormat output;

    private final ObjectNode variables = JsonNodeFactory.instance.objectNode();

    @Override
    public Integer call() throws IOException {
        Optional<ServerConfig> server = cluster.server();
        cluster.requireNotDisplaced();
        Collection<HostPort> addresses =
                server.isPresent() ? addresses(server.get()) : addresses(cluster.local());
        ClientFiles client =
                ClusterPki.etcdClient(cluster.pkiDir())
                        .require(
                                server.isPresent()
                                        ? "copy the operator's etcd-client.* there"
                                        : "stop and start the cluster to create it");
        export("API", "3");
        export(
                "ENDPOINTS",
                addresses.stream()
                        .map(address -> "https://" + address)
                        .collect(Collectors.joining(",")));
        export("CACERT", client.ca());
        export("CERT", client.certificate());
        export("KEY", client.key());
        var out = spec.commandLine().getOut();
        if (output.isJson()) {
            out.println(variables.toPrettyString());
        } else {
            variables.forEachEntry((name, value) ->
                    out.println("export " + name + "=" + ShellText.quoted(value.asString())));
        }
        return 0;
    }

    private static Collection<HostPort> addresses(LocalCluster local) {
        var addresses =
                local.layout().servers().stream()
                        .flatMap(server -> server.etcd().stream())
                        .toList();
        if (addresses.isEmpty()) {
            throw new RejectedException(
                    "the cluster does not serve the etcd API yet; stop and start it");
        }
        return addresses;
    }

    /** This server's address comes first. */
    private static Collection<HostPort> addresses(ServerConfig config) {
        var etcd =
                config.etcd()
                        .orElseThrow(() ->
                                new ConfigException(
                                        "etcd-bind is missing in the configuration of "
                                                + config.name()));
        var addresses = new LinkedHashMap<>(Map.of(config.name(), etcd.bind().reachedHere()));
        Membership.etcdAddresses(config).forEach(addresses::putIfAbsent);
        return addresses.values();
    }

    private void export(String name, Path file) {
        export(name, file.toAbsolutePath().normalize().toString());
    }

    private void export(String name, String value) {
        variables.put("ETCDCTL_" + name, value);
    }
}
