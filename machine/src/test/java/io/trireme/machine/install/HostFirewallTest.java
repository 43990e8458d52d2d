package io.trireme.machine.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.names.IpRange;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The listings are excerpts from the output of ufw 0.36 and firewalld 1.3. */
final class HostFirewallTest {
    private static final HostFirewall WORKER = new HostFirewall(Optional.empty());

    private static final String STATUS =
            "Status: active\nDefault: deny (incoming), allow (outgoing), deny (routed)\n";
    private static final String INPUT = "Anywhere on trireme0       ALLOW IN    Anywhere\n";
    private static final String FORWARD =
            "Anywhere                   ALLOW FWD   Anywhere on trireme0\n";
    private static final String TO_PODS = "10.244.0.0/16              ALLOW FWD   Anywhere\n";

    private static final String ZONES =
            """
            public
              target: default
              interfaces:
              sources:

            trusted (active)
              target: ACCEPT
              interfaces: trireme0
              sources: 10.244.0.0/16
            """;
    private static final String POLICY =
            """
            trireme-pods (active)
              target: CONTINUE
              ingress-zones: ANY
              egress-zones: trusted
              rich rules:
            \trule family="ipv4" destination address="10.244.0.0/16" accept
            """;

    private static HostFirewall server(String pods) {
        return new HostFirewall(
                Optional.of(new HostFirewall.Server(IpRange.find(pods).orElseThrow(), 6443)));
    }

    @Test
    void ufwNeedsRulesForInputAndForwarding() {
        String byAddress = "Anywhere ALLOW IN 10.244.0.0/16\nAnywhere ALLOW FWD 10.244.0.0/16\n";

        for (String two : List.of(INPUT + FORWARD, INPUT + TO_PODS, FORWARD + TO_PODS)) {
            assertTrue(WORKER.findUfwProblem(STATUS + two).isPresent(), two);
        }
        assertTrue(WORKER.findUfwProblem(STATUS + INPUT + FORWARD + TO_PODS).isEmpty());
        assertTrue(WORKER.findUfwProblem(STATUS + byAddress + TO_PODS).isEmpty());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    6443/tcp          ALLOW IN    192.0.2.0/24     | false
                    22                ALLOW IN    Anywhere         | false
                    6443/udp          ALLOW IN    Anywhere         | false
                    6443/tcp          ALLOW IN    10.244.1.0/24    | false
                    6443              ALLOW IN    Anywhere         | true
                    6443,10250/tcp    ALLOW IN    10.244.0.0/16    | true
                    6000:7000/tcp     ALLOW IN    Anywhere         | true
                    Anywhere          ALLOW IN    10.0.0.0/8 # lan | true
                    Anywhere on eth1  ALLOW IN    Anywhere         | true
                    192.0.2.1 6443    ALLOW IN    10.0.0.0/8       | true
                    """)
    void ufwOfAServerMustAdmitPodsToTheApi(String rule, boolean passes) {
        String status = STATUS + INPUT + rule + "\n" + FORWARD + TO_PODS;

        assertEquals(passes, server("10.244.0.0/16").findUfwProblem(status).isEmpty());
    }

    @Test
    void firewalldNeedsATrustedZoneAndAPolicy() {
        assertEquals(Optional.empty(), WORKER.findFirewalldProblem(ZONES, POLICY));
        assertEquals(Optional.empty(), server("10.244.0.0/16").findFirewalldProblem(ZONES, POLICY));

        assertTrue(WORKER.findFirewalldProblem(ZONES, "").isPresent());
        assertTrue(WORKER.findFirewalldProblem(ZONES, POLICY.replace(" (active)", "")).isPresent());
        assertTrue(WORKER.findFirewalldProblem(ZONES.replace("trireme0", ""), POLICY).isPresent());
    }

    @Test
    void serverNamesItsOwnPodRange() {
        String problem =
                server("fd00:10:244::/56").findFirewalldProblem(ZONES, POLICY).orElseThrow();

        assertTrue(problem.contains("family=ipv6 destination address=fd00:10:244::/56"), problem);
    }

    /** HostFirewallIT runs the manual's commands. */
    @Test
    void remediesAreTheCommandsOfTheManual() throws IOException {
        String page = Files.readString(Path.of("../docs/getting-started/install.md"));

        for (var commands : List.of(WORKER.ufwCommands(), WORKER.firewalldCommands())) {
            assertTrue(page.contains(String.join("\n", commands).indent(4)), commands::toString);
        }
    }

    @Test
    void tableThatDropsAndDoesNotNameTheBridgeIsSuspect() {
        String table =
                "table ip %s {\n chain c {\n  type filter hook forward priority filter; policy %s;\n  %s\n }\n}\n";

        var warnings =
                HostFirewall.suspects(
                        table.formatted("open", "accept", "")
                                + table.formatted("filter", "drop", "")
                                + table.formatted("fixed", "drop", "iifname \"trireme0\" accept"));

        assertEquals(1, warnings.size());
        assertTrue(warnings.getFirst().contains("(table ip filter)"), warnings::toString);
    }
}
