package io.trireme.apiserver.chain;

import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.User;
import io.trireme.apiserver.authorization.NodeIdentity;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A credential that a node holds, and that must stop working when the node is revoked. */
sealed interface NodeCredential {
    String node();

    /**
     * @param issued the client certificate's {@code notBefore}
     */
    record Certificate(String node, Instant issued) implements NodeCredential {}

    /**
     * A service account token that is bound to the node, or to a pod on it.
     *
     * @param nodeUid empty if the Node did not exist when the token was issued
     * @param pod empty if it is bound to the node itself
     */
    record Token(String node, String nodeUid, String namespace, String pod, String podUid)
            implements NodeCredential {}

    static Optional<NodeCredential> find(User caller, ApiRequest request) {
        Optional<String> name = NodeIdentity.findName(caller);
        if (name.isPresent()) {
            return request.clientCertificate()
                    .map(own -> new Certificate(name.get(), own.getNotBefore().toInstant()));
        }
        String node = extra(caller, "node-name");
        if (node.isEmpty() || !caller.name().startsWith("system:serviceaccount:")) {
            return Optional.empty();
        }
        String namespace = caller.name().split(":", -1)[2];
        return Optional.of(
                new Token(
                        node,
                        extra(caller, "node-uid"),
                        namespace,
                        extra(caller, "pod-name"),
                        extra(caller, "pod-uid")));
    }

    private static String extra(User user, String key) {
        return String.join(
                "", user.extra().getOrDefault("authentication.kubernetes.io/" + key, List.of()));
    }
}
