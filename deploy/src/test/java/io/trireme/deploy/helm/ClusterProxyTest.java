package io.trireme.deploy.helm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.config.admin.AdminClient;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;

final class ClusterProxyTest {
    @Test
    void forwardsOnlyReadsBelowItsRandomPath() throws Exception {
        try (var cluster =
                        new AdminClient(() -> {
                            throw new IOException("the cluster is down");
                        });
                var proxy = new ClusterProxy(cluster, List.of(), Optional.empty())) {
            URI secrets = URI.create(proxy.url() + "/api/v1/secrets");

            assertEquals("502 the cluster is down", send(HttpRequest.newBuilder(secrets)));
            assertEquals("403 ", send(HttpRequest.newBuilder(secrets).DELETE()));
            assertEquals("403 ", send(HttpRequest.newBuilder(secrets.resolve("/api/v1/secrets"))));
        }
    }

    private static String send(HttpRequest.Builder request) throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        }
    }
}
