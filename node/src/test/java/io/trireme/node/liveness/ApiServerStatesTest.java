package io.trireme.node.liveness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.node.liveness.ApiServerProbe.State;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Set;

final class ApiServerStatesTest {
    private static final InetAddress A = InetAddress.ofLiteral("192.0.2.1");
    private static final InetAddress B = InetAddress.ofLiteral("192.0.2.2");

    private final ApiServerStates states = new ApiServerStates(Duration.ofSeconds(2));

    private void probe(int millis, InetAddress server, State state) {
        var _ = states.put(server, state, millis * 1_000_000L, Duration.ofMillis(750));
    }

    @Test
    void outageOfTheNodesOwnNetworkEndsNoConnection() {
        probe(0, A, State.READY);
        probe(5000, A, State.READY);
        probe(7100, B, State.SILENT);
        assertEquals(Set.of(), states.silent());
        probe(7800, A, State.SILENT);
        probe(9000, A, State.READY);
        probe(9500, B, State.SILENT);
        assertEquals(Set.of(), states.silent());

        probe(12_000, A, State.READY);
        probe(12_300, B, State.SILENT);
        assertEquals(Set.of(B), states.silent());
    }

    @Test
    void deadServerStaysAvoidedWhileTheOthersElectALeader() {
        probe(0, A, State.NOT_READY);
        probe(0, B, State.DOWN);
        assertEquals(Set.of(B), states.avoided());

        probe(1, A, State.DOWN);
        assertEquals(Set.of(), states.avoided());
    }
}
