package io.trireme.apiserver.registry.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;

final class KubeletsTest {
    @ParameterizedTest
    @CsvSource({"192.0.2.1, 192.0.2.1", "192.0.2.9, 10.0.0.1", "'', 10.0.0.1"})
    void addressThatTheKubeletListensOnWinsOverThePreferredType(String provided, String called) {
        String node =
                """
                {"metadata": {"name": "n", "annotations": {"alpha.kubernetes.io/provided-node-ip": "%s"}},
                 "status": {"addresses": [{"type": "ExternalIP", "address": "192.0.2.1"},
                                          {"type": "InternalIP", "address": "10.0.0.1"}]}}\
                """
                        .formatted(provided);
        var config = KubeletConfig.defaults().withAddressTypes(List.of("InternalIP"));

        var kubelet = Kubelets.destination(config, (ObjectNode) new JsonMapper().readTree(node));

        assertEquals(called, kubelet.host());
    }
}
