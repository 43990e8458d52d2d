package io.trireme.serving;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClientLimitsTest {
    @ParameterizedTest
    @CsvSource({
        "256, 1024, 20000, 8192, 8192",
        "2560, 65536, 25000, 10240, 10240",
        "8192, 65536, 80000, 32768, 32768",
        "16384, 65536, 160000, 49152, 65536"
    })
    void limitsFollowTheHeapAndTheOpenFiles(
            long heapMib, long files, int watches, int connections, int credentials) {
        var limits = new ClientLimits(heapMib << 20, files);

        assertEquals(watches, limits.watches());
        assertEquals(connections, limits.connections());
        assertEquals(credentials, limits.credentials());
    }
}
