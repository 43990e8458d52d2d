package io.trireme.machine.install;

import io.trireme.common.pem.Pem;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.RejectedException;
import io.trireme.node.agent.CaHash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A worker's {@code join} on a server that was set up with {@code --no-agent}. The server keeps
 * running, also if the agent fails.
 */
record AddedAgent(Machine machine, MachineSpec spec, CaHash caHash) {
    String plan() throws IOException, InterruptedException {
        var _ = check();
        return "The server %s would also be a node.".formatted(spec.name());
    }

    void run() throws IOException, InterruptedException {
        machine.startServersNode(check(), spec.name());
    }

    private AgentEnv check() throws IOException, InterruptedException {
        ServerConfig server = machine.findServer().orElseThrow();
        // A prepared token names the bootstrap CA, which is only in the server's chain.
        if (Stream.concat(
                        Pem.certificates(Files.readAllBytes(server.clientCa())).stream(),
                        Pem.certificates(Files.readAllBytes(server.apiCertificate())).stream()
                                .skip(1))
                .map(CaHash::of)
                .noneMatch(caHash::equals)) {
            throw new RejectedException(
                    "this machine belongs to another cluster; run `trireme leave` first");
        }
        var agent =
                AgentEnv.of(new HostPort(spec.address(), server.apiBind().port()), caHash, spec);
        requireFits(server, agent);
        machine.check(Optional.of(server), Optional.of(agent)).requirePassed();
        return agent;
    }

    private void requireFits(ServerConfig server, AgentEnv agent) throws IOException {
        String address = server.raftBind().host();
        if (!spec.name().equals(server.name()) || !spec.address().equals(address)) {
            throw new RejectedException(
                    "this machine has a server, whose name and address its node must share; pass --name %s --address %s"
                            .formatted(server.name(), address));
        }
        Path file = machine.files().agentEnv();
        if (Files.exists(file)
                && !AgentEnv.read(machine.files()).options().equals(agent.options())) {
            throw new RejectedException(
                    "this machine's agent has other options; pass those in %s, or change that file and restart the agent"
                            .formatted(file));
        }
    }
}
