package io.trireme.store.ratis.reflect;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.stream.Stream;

/** If this fails, follow "Upgrading Ratis" in docs/development/ratis.md. */
final class PrivateMemberTest {
    @Test
    void membersAreDeclaredAsTheirCallersExpect() {
        assertEquals(
                """
                private final ServerState state
                RoleInfo getRole()
                synchronized void changeToCandidate(boolean)
                void submitUpdateCommitEvent()
                private final MemoizedSupplier<RaftLog> log
                void setRaftConf(RaftConfiguration)
                private final MemoizedSupplier<StateMachineUpdater> stateMachineUpdater
                private final AtomicReference<Long> stopIndex
                private final AtomicReference<Timestamp> transitionTime
                void catchUp()
                """
                        .lines()
                        .toList(),
                Stream.of(PrivateMember.values()).map(PrivateMemberTest::declaration).toList());
    }

    private static String declaration(PrivateMember used) {
        String full =
                used.member instanceof Field field
                        ? field.toGenericString()
                        : ((Method) used.member).toGenericString();
        return full.replaceAll("\\w+\\.", "");
    }
}
