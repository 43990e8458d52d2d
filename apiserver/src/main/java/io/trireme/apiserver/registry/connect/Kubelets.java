package io.trireme.apiserver.registry.connect;

import io.trireme.api.GroupResource;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.api.pod.NodeAddresses;
import io.trireme.apiserver.registry.admission.LiveReader;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.upstream.Destination;
import io.trireme.serving.client.ServerVerifier;
import io.trireme.serving.client.UpstreamException;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Optional;

/** Finds the kubelets of nodes. */
final class Kubelets {
    static final GroupResource NODES = new GroupResource("", "nodes");
    private static final String HOLLOW = "hollow://";

    private final KubeletConfig config;
    private final LiveReader live;

    Kubelets(KubeletConfig config, LiveReader live) {
        this.config = config;
        this.live = live;
    }

    /**
     * The kubelet of a node.
     *
     * @param asked what the request is for: a missing node is told as a missing one of these, as
     *     Kubernetes does
     * @throws io.trireme.api.status.ApiStatusException the node is not there or has no address
     */
    Destination find(String nodeName, GroupResource asked) {
        var node =
                live.read(NODES, "", nodeName)
                        .orElseThrow(() -> Failures.notFound(asked, nodeName));
        return destination(config, node);
    }

    static Destination destination(KubeletConfig config, ObjectNode node) {
        int port =
                node.path("status")
                        .path("daemonEndpoints")
                        .path("kubeletEndpoint")
                        .path("Port")
                        .asInt(0);
        if (port <= 0) {
            requireRealNode(node);
        }
        String name = NodeAgentNames.kubeletName(node.path("metadata").path("name").asString(""));
        return new Destination(
                address(config, node),
                port > 0 ? port : config.port(),
                Optional.of(config.tls().withAlternativeName(name)),
                port <= 0 || port == config.port());
    }

    /** A failure's message, with the remedy if the kubelet has no certificate of this cluster. */
    static String explain(UpstreamException failure) {
        String message = failure.getMessage();
        if (failure.reason() != UpstreamException.Reason.TLS) {
            return message;
        }
        if (message.contains(ServerVerifier.UNKNOWN_AUTHORITY)) {
            return "tls: failed to verify certificate: x509: certificate signed by unknown authority; set serverTLSBootstrap: true in the kubelet's configuration, then approve its request (kubectl get csr; kubectl certificate approve NAME)";
        }
        return message
                + (message.contains("internal_error")
                        ? "; the kubelet may be waiting for its serving certificate (kubectl get csr; kubectl certificate approve NAME)"
                        : "");
    }

    /** The same kubelet, whatever certificate it shows. */
    Destination unverified(Destination kubelet) {
        return Destination.https(kubelet.host(), kubelet.port(), config.unverifiedTls());
    }

    private static String address(KubeletConfig config, ObjectNode node) {
        // The cloud chooses the type of the address that the kubelet listens on.
        var provided = NodeAddresses.of(node).provided();
        if (!provided.isEmpty()) {
            return provided.getFirst().canonical();
        }
        var addresses = node.path("status").path("addresses");
        for (String type : config.addressTypes()) {
            for (var address : addresses) {
                if (address.path("type").asString("").equals(type)) {
                    return address.path("address").asString("");
                }
            }
        }
        var known = new ArrayList<String>();
        for (var address : addresses) {
            known.add(
                    "{"
                            + address.path("type").asString("")
                            + " "
                            + address.path("address").asString("")
                            + "}");
        }
        throw Failures.plain(
                "no preferred addresses found; known addresses: [" + String.join(" ", known) + "]");
    }

    /** A hollow node without a port of its own has nobody that could be asked. */
    private static void requireRealNode(ObjectNode node) {
        String runtime =
                node.path("status").path("nodeInfo").path("containerRuntimeVersion").asString("");
        if (runtime.startsWith(HOLLOW)) {
            throw Failures.notImplemented(
                    "node "
                            + ObjectMeta.name(node)
                            + " is hollow and runs no containers (its container runtime is "
                            + runtime
                            + ")");
        }
    }
}
