package io.trireme.deploy.command.setup;

import io.trireme.api.names.IpAddress;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.PathKeys;
import io.trireme.config.VirtualIpSettings;
import io.trireme.deploy.command.Addresses;
import io.trireme.deploy.command.AgentOptions;
import io.trireme.machine.install.MachineAddress;
import io.trireme.machine.install.MachineSpec;
import io.trireme.machine.install.PreparedSecrets;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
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

    @Option(
            names = "--server-addresses",
            split = ",",
            paramLabel = "ADDRESS",
            description =
                    "all servers, in the same order on each; the command waits for them, and a server's --address defaults to its entry")
    private List<String> serverAddresses = List.of();

    @Option(
            names = "--secrets-file",
            paramLabel = "FILE",
            description = "server.secrets from `trireme prepare`; needs --server-addresses")
    private Path secretsFile;

    List<HostPort> servers() {
        List<HostPort> servers =
                serverAddresses.stream()
                        .map(Addresses::parseAddress)
                        .map(one ->
                                new HostPort(
                                        IpAddress.findStrict(one.host())
                                                .map(IpAddress::canonical)
                                                .orElse(one.host()),
                                        one.port()))
                        .toList();
        if (servers.stream().distinct().count() < servers.size()) {
            throw new ConfigException("--server-addresses lists a server twice: " + servers);
        }
        return servers;
    }

    Optional<PreparedSecrets> readSecrets() throws IOException {
        if (secretsFile == null) {
            return Optional.empty();
        }
        if (servers().isEmpty()) {
            throw new ConfigException("--secrets-file needs --server-addresses");
        }
        return Optional.of(PreparedSecrets.read(secretsFile));
    }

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
        Optional<String> chosen =
                address == null && secretsFile != null
                        ? MachineAddress.findOwn(servers().stream().map(HostPort::host).toList())
                        : Optional.ofNullable(address);
        return new MachineSpec(
                name == null ? AgentOptions.hostName() : name,
                MachineAddress.choose(chosen),
                server,
                !noAgent,
                names,
                keys,
                agentArguments);
    }
}
