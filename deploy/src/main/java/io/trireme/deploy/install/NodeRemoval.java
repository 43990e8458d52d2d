package io.trireme.deploy.install;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiClientException;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.deploy.join.JoinClient;
import io.trireme.node.agent.AgentAccess;
import io.trireme.node.agent.AgentConfig;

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

    String name() {
        return name;
    }

    /** Whether the Node was deleted, or belongs to another machine by now. */
    boolean isRevoked() throws InterruptedException {
        return client.isRevoked();
    }

    /** The pods that a drain evicts: all but finished, DaemonSet and mirror pods. */
    List<Pod> podsToEvict() throws InterruptedException {
        return client
                .api()
                .resource(Pod.class)
                .list("", new ListOptions("", "spec.nodeName=" + name, 0, ""))
                .items()
                .stream()
                .filter(
                        pod ->
                                pod.getStatus() == null
                                        || !Set.of("Succeeded", "Failed")
                                                .contains(
                                                        String.valueOf(pod.getStatus().getPhase())))
                .filter(
                        pod ->
                                pod.getMetadata().getOwnerReferences().stream()
                                        .noneMatch(
                                                owner ->
                                                        Set.of("DaemonSet", "Node")
                                                                .contains(owner.getKind())))
                .toList();
    }

    /** Cordons the node, evicts its pods within their disruption budgets, and waits for them. */
    void drain(Waiter waiter) throws IOException, InterruptedException {
        waiter.until(
                "the cordon",
                () ->
                        ignoringNotFound(
                                () ->
                                        client.api()
                                                .resource(Node.class)
                                                .patch(
                                                        new ObjectKey("", name),
                                                        PatchType.MERGE,
                                                        Map.of(
                                                                "spec",
                                                                Map.of("unschedulable", true)))));
        waiter.until("the drain of node " + name + ", which stays cordoned", this::evictAll);
    }

    private void evictAll() throws IOException, InterruptedException {
        var waiting = new ArrayList<String>();
        for (Pod pod : podsToEvict()) {
            ObjectKey key = ObjectKey.of(pod);
            try {
                if (pod.getMetadata().getDeletionTimestamp() == null) {
                    var eviction =
                            Map.of(
                                    "apiVersion",
                                    "policy/v1",
                                    "kind",
                                    "Eviction",
                                    "metadata",
                                    Map.of("namespace", key.namespace(), "name", key.name()));
                    ignoringNotFound(
                            () ->
                                    client.api()
                                            .resource(Pod.class)
                                            .createSubresource(key, "eviction", eviction));
                }
                waiting.add(key + " is terminating");
            } catch (ApiClientException e) {
                if (!e.isTooManyRequests() && !e.isNamespaceTerminating()) {
                    throw e;
                }
                waiting.add(key + ": " + e.getMessage());
            }
        }
        if (!waiting.isEmpty()) {
            throw new Waiter.NotYetException(String.join("; ", waiting));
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
