package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import io.trireme.chaostests.cluster.RunningCommand;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** An HTTP server, busybox's, that responds with the client's address as it sees it. */
record PeerServer(RunningCommand process, Path directory, String address) implements AutoCloseable {
    /** Starts one outside a pod, and waits until it listens. */
    static PeerServer start(Programs network, String address) throws IOException {
        Path directory = Files.createTempDirectory("trireme-peer-");
        var server =
                new PeerServer(
                        network.start("sh", "-c", script(directory.toString(), address)),
                        directory,
                        address);
        awaitListening(network, address);
        return server;
    }

    /** The shell script that runs one. */
    static String script(String directory, String address) {
        return """
        cd '%s' && mkdir cgi-bin
        cat >cgi-bin/peer <<'END'
        #!/bin/sh
        printf 'Content-Type: text/plain\\r\\n\\r\\n'; echo $REMOTE_ADDR
        END
        chmod +x cgi-bin/peer
        exec busybox httpd -f -p %s:8080
        """
                .formatted(directory, address);
    }

    static void awaitListening(Programs from, String address) {
        await().untilAsserted(() -> from.output("busybox", "wget", "-qO-", "-Yoff", url(address)));
    }

    static String url(String address) {
        return "http://" + address + ":8080/cgi-bin/peer";
    }

    String url() {
        return url(address);
    }

    @Override
    public void close() throws IOException {
        process.close();
        for (String name : List.of("cgi-bin/peer", "cgi-bin", "")) {
            Files.deleteIfExists(directory.resolve(name));
        }
    }
}
