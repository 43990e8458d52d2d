package io.trireme.operations.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.trireme.api.names.PodNetworkMode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;

final class FindingsTest {
    private final Findings findings = new Findings(PodNetworkMode.ROUTES);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    START      | failed to get sandbox image "example.test/pause:3": failed to pull | sandbox_image
                    START      | ErrImagePull: cannot build localhost/trireme/busybox:1: no busybox | busybox-static
                    START      | containerd does not have its sandbox image localhost/trireme/pause:1 | busybox-static
                    START      | failed to find plugin "bridge" in path [/opt/cni/bin]              | bin_dir
                    START      | the pod did not start within 30 s                                  | --timeout
                    START      | OutOfpods: Pod was rejected                                        | pod limit
                            CROSS_NODE | GET http://10.244.1.2:8080: timed out                              | config set pod-network=vxlan
                    CONDITIONS | cannot listen on /10.96.0.10:53: Address already in use            | sport = :53
                    CONDITIONS | Ready=Unknown: Kubelet stopped posting node status.                | start the agent
                    LOGS       | 192.0.2.1 is not allowed (allowed-destinations)                    | allowed-destinations
                    """)
    void messageSelectsTheRemedy(Check check, String observed, String remedy) {
        findings.fail(check, observed);
        var failure = findings.report("a").failures().getFirst();
        assertTrue(failure.remedy().contains(remedy), failure::toString);
    }

    @Test
    void failureOutlastsAPassAndIsPrintedWithoutControlCharacters() {
        findings.pass(Check.CONDITIONS);
        findings.fail(Check.START, "first\n\033second");
        findings.pass(Check.START);

        var report = CheckReport.of(List.of(findings.report("a")));

        assertFalse(report.passed());
        List<String> lines = report.text().replaceAll(" +", " ").lines().toList();
        assertEquals("a ok FAIL" + " -".repeat(13), lines.get(1));
        assertEquals("a: start failed: first second", lines.get(3));
    }

    @Test
    void probeWithoutAResultFails() {
        var probes = new Probes().add(Check.DNS, "dns").add(Check.API, "api").add(Check.MTU, "mtu");
        assertEquals(
                Map.of(
                        Check.DNS,
                        Optional.empty(),
                        Check.API,
                        Optional.of("the probe printed no result")),
                probes.parse("mtu skipped\ndns passed\n"));
    }

    @ParameterizedTest
    @CsvSource({
        "SandboxUnavailable,True,true",
        "NetworkUnavailable,False,false",
        "DiskPressure,Unknown,false",
        "StorageReady,True,false",
        "StorageReady,False,true"
    })
    void conditionIsAbnormalByItsName(String type, String status, boolean abnormal) {
        Node node =
                new NodeBuilder()
                        .withNewStatus()
                        .addNewCondition()
                        .withType("Ready")
                        .withStatus("True")
                        .endCondition()
                        .addNewCondition()
                        .withType(type)
                        .withStatus(status)
                        .withMessage("why")
                        .endCondition()
                        .endStatus()
                        .build();
        assertEquals(
                Optional.of(type + "=" + status + ": why").filter(_ -> abnormal),
                NodeConditions.findAbnormal(node));
    }
}
