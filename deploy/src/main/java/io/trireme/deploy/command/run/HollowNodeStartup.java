package io.trireme.deploy.command.run;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ListOptions;
import io.trireme.node.agent.HollowAgentWatches;
import io.trireme.node.hollow.HollowNode;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * The pacing of hollow nodes, which would time out if thousands started faster than the servers
 * respond.
 */
final class HollowNodeStartup {
    private static final Logger log = LoggerFactory.getLogger(HollowNodeStartup.class);
    private static final int STARTING_MAX = 16;

    /** A node that takes longer keeps trying, but no longer delays the next. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(5);

    private final List<Started> nodes = new ArrayList<>();

    private record Started(String name, HollowNode node, ApiClient client) {}

    /** Returns when the next node may start. */
    void add(String name, HollowNode node, ApiClient client) throws InterruptedException {
        nodes.add(new Started(name, node, client));
        if (nodes.size() >= STARTING_MAX) {
            var _ = nodes.get(nodes.size() - STARTING_MAX).node().awaitRegistered(WAIT_MAX);
        }
    }

    /**
     * Call it after the last node was added. The watches of Nodes all begin at one list, because
     * sending each node to every other takes quadratic time.
     */
    List<HollowAgentWatches> openAgentWatches() throws InterruptedException {
        var _ = nodes.getLast().node().awaitRegistered(WAIT_MAX);
        Optional<String> version = Optional.empty();
        var watches = new ArrayList<HollowAgentWatches>();
        for (Started one : nodes) {
            if (version.isEmpty()) {
                version = findNodesVersion(one.client());
            }
            watches.add(
                    HollowAgentWatches.open(
                            one.name(), one.node().pods(), version, one.client(), new Random()));
            if (watches.size() >= STARTING_MAX) {
                var _ = watches.get(watches.size() - STARTING_MAX).awaitOpen(WAIT_MAX);
            }
        }
        return watches;
    }

    private static Optional<String> findNodesVersion(ApiClient client) throws InterruptedException {
        try {
            return Optional.of(
                    client.resource(Node.class)
                            .list("", ListOptions.ALL.withPage(1, ""))
                            .resourceVersion());
        } catch (ApiClientException | ApiUnreachableException e) {
            log.atWarn()
                    .addKeyValue("reason", e.getMessage())
                    .log("cannot list the Nodes; this node's watch reads them all");
            return Optional.empty();
        }
    }
}
