package io.trireme.apiserver.authorization;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.User;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Decision;

import org.junit.jupiter.api.Test;

final class NodeAuthorizerTest {
    private static final User NODE = User.of("system:node:n1", User.NODES);

    /** A graph that learns of the pod only by catching up, if it can. */
    private static final class LaggingGraph implements NodeGraph {
        private final boolean reachesStore;
        private boolean current;

        LaggingGraph(boolean reachesStore) {
            this.reachesStore = reachesStore;
        }

        @Override
        public boolean connects(
                String node, GroupResource resource, String namespace, String name) {
            return current;
        }

        @Override
        public boolean catchUp() {
            current = reachesStore;
            return current;
        }
    }

    private static Decision getSecret(User user, boolean reachesStore) {
        return new NodeAuthorizer(new LaggingGraph(reachesStore))
                .decide(new Attributes(user, "get", true, "default", "", "secrets", "", "s", ""));
    }

    @Test
    void podBoundThroughAnotherServerIsNotMissed() {
        assertEquals(Decision.ALLOW, getSecret(NODE, true));
    }

    @Test
    void graphThatCannotCatchUpIsAnErrorAndNotADenial() {
        assertEquals(
                Decision.NO_OPINION.withError("the node authorizer cannot catch up with the store"),
                getSecret(NODE, false));
    }

    @Test
    void nodeNeedsBothTheNameAndTheGroup() {
        assertEquals(Decision.NO_OPINION, getSecret(User.of("system:node:n1"), true));
        assertEquals(Decision.NO_OPINION, getSecret(User.of("n1", User.NODES), true));
        assertEquals(
                Decision.noOpinion("unknown node for user \"system:node:\""),
                getSecret(User.of("system:node:", User.NODES), true));
    }
}
