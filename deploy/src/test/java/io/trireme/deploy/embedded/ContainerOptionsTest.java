package io.trireme.deploy.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

final class ContainerOptionsTest {
    private static ContainerOptions parse(String name, String value) {
        return ContainerOptions.parse(Map.of(name, value), List.of());
    }

    @ParameterizedTest
    @CsvSource({
        "TRIREME_SERVER, '', 127.0.0.1:6443",
        "TRIREME_BIND, 0.0.0.0:7443, 127.0.0.1:7443",
        "TRIREME_SERVER, 'https://trireme:16443/ ', trireme:16443"
    })
    void kubeconfigNamesTheServerOrTheListener(String name, String value, String server) {
        assertEquals(server, parse(name, value).server().toString());
    }

    @ParameterizedTest
    @CsvSource({
        "TRIREME_NODES, three",
        "TRIREME_NODES, 101",
        "TRIREME_NODES, 99999999999",
        "TRIREME_BIND, 6443",
        "TRIREME_BIND, 0.0.0.0:0",
        "TRIREME_SERVER, http://trireme:6443",
        "TRIREME_SERVER, my service:6443",
        "TRIREME_KUBECONFIG_PORT, 0"
    })
    void invalidVariableIsNamed(String name, String value) {
        var error = assertThrows(ConfigException.class, () -> parse(name, value));
        assertTrue(error.getMessage().contains(name), error::getMessage);
    }

    @Test
    void apiBindIsNotSilentlyIgnored() {
        assertThrows(
                ConfigException.class,
                () -> ContainerOptions.parse(Map.of(), List.of("--api-bind=0.0.0.0:1")));
    }

    @Test
    void usersCertificateNamesKeepTheServersName() {
        var options =
                ContainerOptions.parse(
                        Map.of("TRIREME_SERVER", "trireme:6443"), List.of("--tls-san=api"));
        assertEquals("--tls-san=api,trireme,127.0.0.1", options.settings().getLast());
    }
}
