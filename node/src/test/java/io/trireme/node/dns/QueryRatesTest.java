package io.trireme.node.dns;

import static io.trireme.node.dns.QueryRates.PER_SECOND_MAX;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

final class QueryRatesTest {
    private long now;
    private final QueryRates rates = new QueryRates(InetAddress.ofLiteral("10.96.0.10"), () -> now);

    private long accepted(String client, int queries) {
        var address = InetAddress.ofLiteral(client);
        return IntStream.range(0, queries).filter(_ -> rates.tryAccept(address)).count();
    }

    @Test
    void busyClientGetsItsRateEachSecondAndItsNeighbourAll() {
        for (int second = 0; second < 3; second++) {
            now = TimeUnit.SECONDS.toNanos(second);
            assertEquals(PER_SECOND_MAX, accepted("10.244.0.2", 10 * PER_SECOND_MAX));
            assertEquals(100, accepted("10.244.0.3", 100));
        }
    }

    @Test
    void busyClientIsRememberedAmongManyOthers() {
        accepted("10.244.0.2", PER_SECOND_MAX);

        for (int i = 0; i < 10 * QueryRates.CLIENTS_MAX; i++) {
            assertEquals(1, accepted("10.245." + i / 256 + "." + i % 256, 1));
            assertEquals(0, accepted("10.244.0.2", 1));
        }
    }

    @Test
    void nodeItselfHasNoLimit() {
        assertEquals(10 * PER_SECOND_MAX, accepted("10.96.0.10", 10 * PER_SECOND_MAX));
        assertEquals(10 * PER_SECOND_MAX, accepted("127.0.0.1", 10 * PER_SECOND_MAX));
    }
}
