package io.trireme.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

final class ApiServersTest {
    private static final URI SEED = URI.create("https://api.example.org:443");

    @TempDir Path root;

    private static EndpointSlice slice(String... addresses) {
        var slice =
                new EndpointSliceBuilder().addNewPort().withName("https").withPort(6443).endPort();
        for (String address : addresses) {
            slice.addNewEndpoint().withAddresses(address).endEndpoint();
        }
        return slice.build();
    }

    private static ApiServers load(DataDirectory directory) throws IOException {
        return ApiServers.load(List.of(SEED), directory, new Random(1));
    }

    @Test
    void latestEndpointsSurviveARestartAndFollowTheConfiguredServer() throws IOException {
        try (var directory = DataDirectory.open(root)) {
            var servers = load(directory);
            servers.update(slice("192.0.2.11", "192.0.2.12"));
            assertEquals(3, servers.candidates().size());
            servers.update(slice("2001:db8::1"));
            servers.update(slice());
        }
        try (var directory = DataDirectory.open(root)) {
            assertEquals(
                    List.of(SEED, URI.create("https://[2001:db8::1]:6443")),
                    load(directory).candidates());
        }
    }

    @Test
    void damagedListDoesNotStopTheAgent() throws IOException {
        try (var directory = DataDirectory.open(root)) {
            directory.write("api-servers", "not a url\n".getBytes(UTF_8));
            assertEquals(List.of(SEED), load(directory).candidates());
        }
    }
}
