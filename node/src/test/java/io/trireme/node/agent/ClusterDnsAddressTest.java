package io.trireme.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetAddress;

final class ClusterDnsAddressTest {
    @ParameterizedTest
    @CsvSource({"10.96.0.0/16, 10.96.0.10", "10.0.0.64/28, 10.0.0.74", "fd00::/112, fd00::a"})
    void addressIsTheTenthOfTheRange(String range, String expected) {
        assertEquals(InetAddress.ofLiteral(expected), ClusterDnsAddress.tenthOf(range));
    }

    @Test
    void rangeThatIsTooSmallNeedsAnExplicitAddress() {
        var failure =
                assertThrows(
                        AgentConfigException.class, () -> ClusterDnsAddress.tenthOf("10.0.0.0/29"));
        assertTrue(failure.getMessage().endsWith("set --cluster-dns"));
    }
}
