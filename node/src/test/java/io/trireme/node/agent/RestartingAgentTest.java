package io.trireme.node.agent;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;

final class RestartingAgentTest {
    private static final InetAddress PRESENT = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress FALLBACK = InetAddress.ofLiteral("127.0.0.2");
    private static final InetAddress GONE = InetAddress.ofLiteral("203.0.113.77");

    @Test
    void addressIsChosenAgainOnceItIsGoneOrTheFirstIsBack() throws IOException {
        assertFalse(RestartingAgent.mayHaveMoved(PRESENT, PRESENT));
        assertTrue(RestartingAgent.mayHaveMoved(GONE, GONE));
        assertFalse(RestartingAgent.mayHaveMoved(GONE, FALLBACK));
        assertTrue(RestartingAgent.mayHaveMoved(PRESENT, FALLBACK));
    }
}
