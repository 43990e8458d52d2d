package io.trireme.operations.status;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.Optional;

/**
 * {@code /trireme/v1/leaders} and {@code /trireme/v1/members}, as {@code trireme-openapi.json}
 * describes them. Pure.
 */
final class LeadershipDocuments {
    private LeadershipDocuments() {}

    static ObjectNode leaders(ClusterView view) {
        ObjectNode root = begin(view);
        root.putObject("store")
                .put("term", view.store().term())
                .put("leader", view.store().leader().orElse(null));
        var roles = root.putArray("roles");
        for (LeaseView one : view.leases()) {
            roles.addObject()
                    .put("role", one.role())
                    .put("lease", ElectedLeases.NAMESPACE + "/" + one.lease().name())
                    .put("leader", one.holder().orElse(null))
                    .put("lapsed", one.isLapsed())
                    .put(
                            "token",
                            one.token().map(token -> Long.toString(token.value())).orElse(null))
                    .put("since", nullIfEmpty(one.lease().since()))
                    .put("renewed", nullIfEmpty(one.lease().renewed()))
                    .put("ageSeconds", Times.seconds(Optional.of(one.age())))
                    .put("transitions", one.lease().transitions());
        }
        return root;
    }

    static ObjectNode members(ClusterView view) {
        ObjectNode root = begin(view);
        var list = root.putArray("members");
        for (ServerView server : view.servers()) {
            list.addObject()
                    .put("name", server.name())
                    .put("address", server.member().address())
                    // Released commands count every other role as a voter.
                    .put("role", server.votes() ? view.role(server) : "learner")
                    .put("reachable", server.isReachable())
                    .put("unhealthy", view.findCause(server).orElse(null))
                    .put("ageSeconds", Times.seconds(server.age()))
                    .put("index", server.raft().map(ServerReport.Raft::index).orElse(null))
                    .put("lag", view.lag(server).orElse(null));
        }
        return root;
    }

    private static ObjectNode begin(ClusterView view) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("server", view.self())
                .put("quorum", view.leader().isPresent())
                .put(
                        "asOf",
                        view.contactAge()
                                .map(age -> view.time().minus(age).toString())
                                .orElse(null))
                .put("ageSeconds", Times.seconds(view.contactAge()));
    }

    private static String nullIfEmpty(String text) {
        return text.isEmpty() ? null : text;
    }
}
