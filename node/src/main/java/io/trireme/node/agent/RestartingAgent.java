package io.trireme.node.agent;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.node.NodeContext;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.Optional;

/**
 * An agent that is closed and opened again when its state in memory has become invalid. That is the
 * same as a restart of the process: containers and rules stay, and all caches are listed again.
 */
public final class RestartingAgent implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RestartingAgent.class);
    private static final Duration POLL = Duration.ofSeconds(5);

    /** The source of the configuration, whose address may change from call to call. */
    public interface Configuration {
        AgentConfig read() throws IOException;
    }

    /** The start of an agent and of the parts that others add to it. */
    public interface Opener {
        Agent open(AgentConfig config) throws IOException, InterruptedException;
    }

    /** The cause of a restart, which becomes an Event of the Node. */
    record Cause(String reason, String message) {}

    private final Configuration configuration;
    private final Opener opener;
    private final InetAddress firstAddress;
    private final BackgroundLoop thread = BackgroundLoop.restarting("agent-restarts", this::run);
    private volatile Agent agent;

    private RestartingAgent(Configuration configuration, Opener opener, Agent first) {
        this.configuration = configuration;
        this.opener = opener;
        this.agent = first;
        this.firstAddress = first.context().nodeAddress();
    }

    /** Throws if the first start fails. A later start is repeated until it succeeds. */
    public static RestartingAgent open(Configuration configuration, Opener opener)
            throws IOException, InterruptedException {
        var restarting =
                new RestartingAgent(configuration, opener, opener.open(configuration.read()));
        restarting.thread.start();
        return restarting;
    }

    /** The context of the present agent. */
    public NodeContext context() {
        return agent.context();
    }

    private void run() throws InterruptedException {
        while (true) {
            Optional<Cause> cause = agent.awaitRestartCause(POLL).or(this::findNewAddress);
            if (cause.isPresent()) {
                log.atWarn()
                        .addKeyValue("reason", cause.get().message())
                        .log("restarting the agent; containers keep running");
                agent.close();
                agent = reopen();
                String name = context().nodeName();
                // As the kubelet does, use the name for the uid: kubectl finds the Event by either.
                var node =
                        new NodeBuilder()
                                .withNewMetadata()
                                .withName(name)
                                .withUid(name)
                                .endMetadata()
                                .build();
                context().events().warning(node, cause.get().reason(), cause.get().message());
            }
        }
    }

    private Optional<Cause> findNewAddress() {
        InetAddress old = context().nodeAddress();
        try {
            if (!mayHaveMoved(firstAddress, old)) {
                return Optional.empty();
            }
            return Optional.of(configuration.read().nodeAddress())
                    .filter(next -> !next.equals(old))
                    .map(next ->
                            new Cause(
                                    "AddressChanged",
                                    "the machine's address has changed from %s to %s"
                                            .formatted(
                                                    old.getHostAddress(), next.getHostAddress())));
        } catch (IOException e) {
            log.atWarn().addKeyValue("reason", e.getMessage()).log("the node has lost its address");
            return Optional.empty();
        }
    }

    /** While a link is down, the default route may use another. The node returns afterwards. */
    static boolean mayHaveMoved(InetAddress first, InetAddress current) throws IOException {
        return !isOnMachine(current) || (!current.equals(first) && isOnMachine(first));
    }

    private static boolean isOnMachine(InetAddress address) throws IOException {
        return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    }

    private Agent reopen() throws InterruptedException {
        while (true) {
            try {
                return opener.open(configuration.read());
            } catch (IOException | RuntimeException e) {
                log.atError()
                        .addKeyValue("reason", e.toString())
                        .log("cannot start the agent, retrying");
                Thread.sleep(POLL);
            }
        }
    }

    @Override
    public void close() {
        Threads.stop(thread);
        agent.close();
    }
}
