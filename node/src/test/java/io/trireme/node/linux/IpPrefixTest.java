package io.trireme.node.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

final class IpPrefixTest {
    @Test
    void hostBitsAreCleared() {
        assertEquals("10.240.0.0/12", prefix("10.255.3.4/12").toString());
        assertEquals("0.0.0.0/0", prefix("1.2.3.4/0").toString());
        assertEquals("1.2.3.5/32", prefix(" 1.2.3.5/32 ").toString());
        assertEquals("fd00:80:0:0:0:0:0:0/25", prefix("fd00:ff::1/25").toString());
    }

    @Test
    void onlyAddressesAndRangesAreAccepted() {
        for (String text :
                List.of(
                        "",
                        "1",
                        "1.2.3",
                        "256.1.1.1",
                        "localhost",
                        "fe80::1%1",
                        "[::1]",
                        "1.2.3.4;",
                        ":::")) {
            assertEquals(Optional.empty(), IpPrefix.parseAddress(text), text);
            assertEquals(Optional.empty(), IpPrefix.parse(text + "/8"), text);
        }
        for (String text :
                List.of("1.2.3.4", "1.2.3.4/33", "::/129", "1.2.3.4/-1", "1.2.3.4/8/8")) {
            assertEquals(Optional.empty(), IpPrefix.parse(text), text);
        }
    }

    @Test
    void rangesOfDifferentFamiliesHaveNothingInCommon() {
        assertTrue(prefix("10.0.0.0/8").overlaps(prefix("10.1.0.0/16")));
        assertTrue(prefix("10.1.0.0/16").overlaps(prefix("10.0.0.0/8")));
        assertFalse(prefix("10.1.0.0/16").overlaps(prefix("10.2.0.0/16")));
        assertFalse(prefix("::/0").contains(InetAddress.ofLiteral("10.0.0.1")));
        assertFalse(prefix("fd00::/64").overlaps(prefix("0.0.0.0/0")));
    }

    private static IpPrefix prefix(String text) {
        return IpPrefix.parse(text).orElseThrow();
    }
}
