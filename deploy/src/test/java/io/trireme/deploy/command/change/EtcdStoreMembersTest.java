package io.trireme.deploy.command.change;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.etcd.MemberCallException.Kind;

import org.junit.jupiter.api.Test;

import java.util.Set;

final class EtcdStoreMembersTest {
    @Test
    void oneTimeoutRulesOutTheAdviceToRecover() {
        String text =
                EtcdStoreMembers.explain(
                        Set.of(Kind.NO_LEADER, Kind.NOT_RUNNING, Kind.UNKNOWN), "");
        assertTrue(text.startsWith("the state of the cluster is unknown"), text);
        assertFalse(text.contains("recover"), text);
    }

    @Test
    void recoveryIsMentionedWhenSurvivorsHaveNoLeader() {
        String text = EtcdStoreMembers.explain(Set.of(Kind.NO_LEADER, Kind.NOT_RUNNING), "");
        assertTrue(text.contains("store recover"), text);
    }
}
