package io.trireme.deploy.command;

import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.PathKeys;
import io.trireme.deploy.config.VirtualIpSettings;
import io.trireme.deploy.install.MachineAddress;
import io.trireme.deploy.install.MachineSpec;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The options with which {@code init} and {@code join} describe this machine. */
final class MachineOptions {
    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "the name of this server and node (default: the host name)")
    private String name;

    @Option(
            names = "--address",
            paramLabel = "IP",
            description =
                    "where other machines reach this one (default: that of the default route's interface)")
    private String address;

    @Option(
            names = "--tls-san",
            split = ",",
            paramLabel = "NAME",
            description =
                    "another name or address for the API server's certificate; servers that join later inherit it, and `trireme config set tls-san=NAME` adds one afterwards")
    private List<String> names = List.of();

    @Option(
            names = "--virtual-ip",
            paramLabel = "IP",
            description =
                    "an unused address of the servers' subnet, which one ready server holds for the API; servers that join later inherit it")
    private String virtualIp;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "a key of server.yaml; separate a list's items with commas")
    private Map<String, String> settings = Map.of();

    @Option(
            names = "--agent-arg",
            paramLabel = "ARGUMENT",
            description = "an option of `trireme agent`, as in --agent-arg=--max-pods=50")
    private List<String> agentArguments = List.of();

    @Option(names = "--no-agent", description = "run a server that is not a node")
    private boolean noAgent;

    boolean hasAddress() {
        return address != null;
    }

    MachineSpec spec(boolean server) throws IOException {
        var keys = PathKeys.withAbsolutePaths(settings);
        if (virtualIp != null) {
            keys.put(VirtualIpSettings.KEY, virtualIp);
        }
        if (!server && (noAgent || !names.isEmpty() || !keys.isEmpty())) {
            throw new ConfigException(
                    "--no-agent, --tls-san, --virtual-ip and --set are for servers, not for a worker");
        }
        if (noAgent && !agentArguments.isEmpty()) {
            throw new ConfigException("pass --no-agent or --agent-arg, not both");
        }
        return new MachineSpec(
                name == null ? AgentOptions.hostName() : name,
                MachineAddress.choose(Optional.ofNullable(address)),
                server,
                !noAgent,
                names,
                keys,
                agentArguments);
    }
}
