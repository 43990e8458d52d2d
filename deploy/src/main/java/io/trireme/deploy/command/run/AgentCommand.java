package io.trireme.deploy.command.run;

import com.sun.security.auth.module.UnixSystem;

import io.trireme.client.ApiClientException;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.deploy.command.AgentOptions;
import io.trireme.deploy.command.Foreground;
import io.trireme.deploy.memory.SerialHeapLimiter;
import io.trireme.machine.host.AgentHints;
import io.trireme.machine.install.MachineFiles;
import io.trireme.node.agent.Agent;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.agent.AgentConfigException;
import io.trireme.node.agent.NodeMachine;
import io.trireme.node.agent.RestartingAgent;
import io.trireme.operations.upgrade.FactsPublisher;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Runs a node's agent in the foreground. */
@Command(
        name = "agent",
        description = {
            "Runs a node: kubelet, pod network, service proxy and cluster DNS.",
            "The first start joins the cluster with a token and the CA's hash; `trireme token"
                    + " create` prints both. Later starts need neither. Needs root and containerd."
        },
        footer = {
            "",
            "Exit codes: 1, the join timed out or a file or port is in use; 2, wrong usage; 78, the"
                    + " configuration, token or hash is wrong; 143, stopped."
        },
        sortOptions = false,
        abbreviateSynopsis = true,
        mixinStandardHelpOptions = true)
public final class AgentCommand implements Callable<Integer> {
    @Mixin private AgentOptions options;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try {
            var agent = RestartingAgent.open(options::config, AgentCommand::open);
            SerialHeapLimiter.start();
            Foreground.run(agent);
            return 0;
        } catch (AgentConfigException e) {
            throw new ConfigException(e.getMessage(), e);
        } catch (ApiClientException e) {
            throw new IOException("the API server rejected the agent: " + e.getMessage(), e);
        }
    }

    private static Agent open(AgentConfig config) throws IOException, InterruptedException {
        requireRoot(config, new UnixSystem().getUid());
        // Only on a machine that Trireme set up may the agent change /opt.
        if (config.dataDirectory().equals(MachineFiles.SYSTEM.agentData())
                && MachineFiles.SYSTEM.isInstalled()) {
            new NodeMachine(config).linkCniDirectory();
        }
        var agent = Agent.open(config, InstantSource.system(), new SecureRandom());
        var node = agent.context();
        AgentHints.follow(node.nodeName(), node.client(), node.informers(), config.dataDirectory());
        agent.add(FactsPublisher.start(node, config.dataDirectory()));
        return agent;
    }

    public static void requireRoot(AgentConfig config, long uid) {
        if (uid != 0 && Stream.of(AgentConfig.Part.values()).anyMatch(config::runs)) {
            throw new RejectedException(
                    "the agent needs root: it starts containers, mounts volumes and changes routes"
                            + " and nftables");
        }
    }
}
