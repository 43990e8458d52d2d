package io.trireme.operations.join;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.reflect.Reflection;

import io.trireme.store.Members;
import io.trireme.store.Revision;
import io.trireme.store.Store;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

final class MemberStepsTest {
    @Test
    void laggingServerDoesNotRemoveTheWinnerOfTwoJoins() throws InterruptedException {
        var winner = new Members.Member("b", "192.0.2.2:2380", Optional.empty(), false);
        var known = new ArrayList<Members.Member>();
        Members members =
                Reflection.newProxy(
                        Members.class,
                        (_, method, _) -> {
                            assertEquals("all", method.getName());
                            return List.copyOf(known);
                        });
        Store lagging =
                Reflection.newProxy(
                        Store.class,
                        (_, method, _) -> {
                            if (method.getName().equals("members")) {
                                return members;
                            }
                            assertEquals("currentRevision", method.getName());
                            known.add(winner);
                            return Revision.INITIAL;
                        });

        assertEquals(
                Map.of("member", "b"),
                new MemberSteps(null, lagging)
                        .remove(new JoinApi.Member("b", "192.0.2.3:2380", "")));
    }
}
