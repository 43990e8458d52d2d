package io.trireme.benchmarks.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

final class BareServerTest {
    @TempDir private Path pki;

    @Test
    void sendsTheBytesOfOnePodAndOfFiveThousand() throws Exception {
        try (var server = new BareServer();
                var client = HttpConnections.open(List.of(server.listen(pki)), pki, 1)) {
            assertEquals(5_000 * 3_620, ListTimes.take(client, 0, BareServer.LIST, "*/*").bytes());
            assertEquals(3_620, ListTimes.take(client, 0, "/pod", "*/*").bytes());
        }
    }

    @Test
    void everyWatcherGetsEveryChange() throws Exception {
        try (var server = new BareServer()) {
            var address = List.of(server.listen(pki));
            try (var writers = HttpConnections.open(address, pki, 10);
                    var watchers = HttpConnections.open(address, pki, 5)) {
                var load = new WatchLoad(watchers);
                load.open(WatchLoad.writeObjects(writers));

                assertEquals(50, load.run(writers, 10, Duration.ofSeconds(1)).events());
            }
        }
    }
}
