package io.trireme.chaos.scenario;

import io.trireme.client.ApiClient;

import java.util.List;
import java.util.function.Supplier;

/**
 * The server that probes and scenarios talk to. It is not the victim, where a request would hang
 * and lengthen the outage that it measures.
 */
final class Survivor implements Supplier<ApiClient> {
    private final Session session;
    private volatile String name;

    Survivor(Session session) {
        this.session = session;
        this.name = session.target().servers().getFirst();
    }

    /** Changes to another server, if there is one. */
    void avoid(List<String> victims) {
        session.target().servers().stream()
                .filter(server -> !victims.contains(server))
                .findFirst()
                .ifPresent(server -> name = server);
    }

    String name() {
        return name;
    }

    @Override
    public ApiClient get() {
        return session.cluster().of(name);
    }
}
