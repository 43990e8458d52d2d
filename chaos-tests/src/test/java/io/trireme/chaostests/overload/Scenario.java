package io.trireme.chaostests.overload;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.RunningCluster;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The cluster under load, and the owner of the loads' clients, connections and listeners. */
final class Scenario implements AutoCloseable {
    private final ApiCaller admin;
    private final double scale;
    private final List<ApiCaller> tenants = new ArrayList<>();
    private final List<RepeatingClients> clients = new ArrayList<>();
    private final SilentWebhook webhook;

    Scenario(RunningCluster cluster, SilentWebhook webhook, double scale) throws IOException {
        this.admin = ApiCaller.admin(cluster, cluster.balancer());
        this.webhook = webhook;
        this.scale = scale;
    }

    ApiCaller admin() {
        return admin;
    }

    SilentWebhook webhook() {
        return webhook;
    }

    /** A number of objects or clients at this run's scale, at least 1. */
    int scaled(int count) {
        return (int) Math.ceil(count * scale);
    }

    ApiCaller createTenant(String namespace) throws IOException, InterruptedException {
        tenants.add(admin.createTenant(namespace));
        return tenants.getLast();
    }

    /** Starts clients, whose count is scaled. They run until the scenario is closed. */
    RepeatingClients repeat(
            String name, int count, Duration pause, RepeatingClients.Request request) {
        clients.add(RepeatingClients.start(name, scaled(count), pause, request));
        return clients.getLast();
    }

    /** Waits until the clients have had a response with this status code. */
    static void awaitStatus(RepeatingClients clients, int status) {
        await().atMost(OverloadIT.LIMIT)
                .untilAsserted(() -> assertTrue(clients.count(status) > 0, clients::toString));
    }

    @Override
    public void close() {
        try (admin) {
            clients.forEach(System.out::println);
            clients.forEach(RepeatingClients::close);
        } finally {
            tenants.forEach(ApiCaller::close);
        }
    }
}
