package io.trireme.machine.install;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.wait.NotYetException;
import io.trireme.node.agent.AgentAccess;
import io.trireme.node.agent.AgentConfig;
import io.trireme.operations.join.JoinClient;
import io.trireme.operations.restart.Drain;
import io.trireme.operations.restart.DrainLoss;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The drain and deletion of this machine's Node, with the node's own certificate. */
final class NodeRemoval implements AutoCloseable {
    private final String name;
    private final JoinClient client;

    private NodeRemoval(String name, JoinClient client) {
        this.name = name;
        this.client = client;
    }

    /** Empty if the machine has no agent, it has never joined, or another kubelet has the Node. */
    static Optional<NodeRemoval> find(Machine machine) throws IOException {
        Optional<AgentConfig> agent =
                machine.findAgent().filter(config -> config.runs(AgentConfig.Part.KUBELET));
        if (agent.isEmpty()) {
            return Optional.empty();
        }
        String name = agent.get().nodeName();
        List<URI> servers = Machine.serversOf(agent.get());
        return new AgentAccess(agent.get().dataDirectory(), name)
                .findTls()
                .map(tls -> new NodeRemoval(name, new JoinClient(servers, tls)));
    }

    /** See {@link Drain#localClaims}. */
    List<ObjectKey> localClaims(List<Pod> pods) throws InterruptedException {
        return new Drain(client.api(), name).localClaims(pods);
    }

    String name() {
        return name;
    }

    /** Whether the Node was deleted, or belongs to another machine by now. */
    boolean isRevoked() throws InterruptedException {
        return client.isRevoked();
    }

    /**
     * The pods that a drain evicts: all but finished, DaemonSet and mirror pods.
     *
     * @param outcome the state in which a rejection leaves the node
     * @throws RejectedException if evicting one would cause a loss that is not accepted
     */
    List<Pod> podsToEvict(Set<DrainLoss> accepted, String outcome) throws InterruptedException {
        List<Pod> pods = new Drain(client.api(), name).podsToEvict();
        Optional<String> objection = DrainLoss.findObjection(accepted, pods);
        if (objection.isPresent()) {
            throw new RejectedException(outcome + ", because " + objection.get());
        }
        return pods;
    }

    /** Cordons the node, evicts its pods within their disruption budgets, and waits for them. */
    void drain(Waiter waiter, Set<DrainLoss> accepted) throws IOException, InterruptedException {
        waiter.until(
                "the cordon",
                () ->
                        ignoringNotFound(() ->
                                client.api()
                                        .resource(Node.class)
                                        .patch(
                                                new ObjectKey("", name),
                                                PatchType.MERGE,
                                                Map.of("spec", Map.of("unschedulable", true)))));
        var pods = new ArrayList<Pod>();
        String drain = "the drain of node " + name + ", which stays cordoned";
        // Pods may have arrived since the plan.
        String outcome = "node " + name + " was only cordoned";
        waiter.until(drain, () -> pods.addAll(podsToEvict(accepted, outcome)));
        waiter.until(drain, () -> evict(pods));
    }

    private void evict(List<Pod> pods) throws IOException, InterruptedException {
        List<String> waiting = new Drain(client.api(), name).evictRemaining(pods);
        if (!waiting.isEmpty()) {
            throw new NotYetException(String.join("; ", waiting));
        }
    }

    /** The agent must be stopped, or it registers the Node again. */
    void deleteNode(Waiter waiter) throws IOException, InterruptedException {
        waiter.until("the deletion of node " + name, client::deleteOwnNode);
    }

    private static void ignoringNotFound(Waiter.Action action)
            throws IOException, InterruptedException {
        try {
            action.run();
        } catch (ApiClientException e) {
            if (!e.isNotFound()) {
                throw e;
            }
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
