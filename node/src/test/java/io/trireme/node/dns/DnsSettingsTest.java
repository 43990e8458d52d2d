package io.trireme.node.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.util.Optional;
import java.util.stream.Stream;

final class DnsSettingsTest {
    private static final InetAddress OWN = InetAddress.ofLiteral("10.96.0.10");

    @Test
    void resolvConfIsReadAsPeopleSaveIt() {
        String text =
                "nameserver 192.0.2.1\r\n# nameserver 192.0.2.9\r\nnameserver 10.96.0.10\nnameserver host.example\n"
                        + "search a b\n\tnameserver\tfd00::1 # second\nnameserver 192.0.2.3\nnameserver 192.0.2.4";

        assertEquals(
                Stream.of("192.0.2.1", "fd00::1", "192.0.2.3").map(InetAddress::ofLiteral).toList(),
                ResolvConf.upstreams(text, OWN));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "a..b", "a b", "-a", "a\\b"})
    void invalidDomainIsRejected(String domain) {
        assertThrows(
                IllegalArgumentException.class,
                () -> new ClusterDnsConfig(OWN, domain, Optional.empty()));
    }
}
