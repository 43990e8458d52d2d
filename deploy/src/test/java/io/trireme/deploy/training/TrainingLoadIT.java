package io.trireme.deploy.training;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.deploy.embedded.EmbeddedControlPlane;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A build only warns if its training load fails, so no other test would notice. */
final class TrainingLoadIT {
    @Test
    void aServerAcceptsEveryRequestAndARejectedOneEndsTheRun() throws Exception {
        try (var server = EmbeddedControlPlane.open();
                var transport = transport(server)) {
            var totals = TrainingLoad.run(transport, Duration.ZERO);
            assertTrue(totals.requests() > 0 && totals.watchEvents() > 0, totals::toString);

            var again =
                    assertThrows(
                            IOException.class, () -> TrainingLoad.run(transport, Duration.ZERO));
            assertTrue(again.getMessage().contains("/deployments returned 409"), again::getMessage);
        }
    }

    private static HttpTransport transport(EmbeddedControlPlane server) {
        var tls = TlsContexts.mutual(server.ca(), server.certificate(), server.key());
        return new HttpTransport(HttpTransportConfig.of(List.of(server.address()), tls));
    }
}
