package io.trireme.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.node.linux.Commands;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.net.StandardProtocolFamily;
import java.nio.file.Path;
import java.util.List;

/** The order of addresses is up to the kernel and the JDK, so both are real here. */
@Tag("root")
final class DefaultRouteIT {
    /** Runs in the test's network namespace. */
    public static void main(String[] arguments) {
        for (var family : List.of(StandardProtocolFamily.INET, StandardProtocolFamily.INET6)) {
            System.out.println(DefaultRoute.address(family).orElseThrow().getHostAddress());
        }
    }

    @Test
    void primaryIpv4AndLowestLastingIpv6AddressAreChosen() throws Exception {
        String setup =
                """
                link add eth0 up type bridge
                address add 192.0.2.5/32 dev eth0
                address add 192.0.2.11/24 dev eth0
                address add 192.0.2.200/24 dev eth0
                address add 198.51.100.1/24 dev eth0 label eth0:1
                address add 2001:db8::5/64 dev eth0 nodad preferred_lft 0
                address add 2001:db8::11/64 dev eth0 nodad
                address add 2001:db8::200/64 dev eth0 nodad
                route add default via 192.0.2.1
                route add default via 2001:db8::1
                """;
        var argv =
                List.of(
                        "unshare",
                        "--net",
                        "sh",
                        "-c",
                        "ip -batch - && exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        DefaultRouteIT.class.getName());

        assertEquals("192.0.2.11\n2001:db8:0:0:0:0:0:11%eth0\n", new Commands().run(argv, setup));
    }
}
