package io.trireme.operations;

import java.time.Duration;
import java.util.Map;

/** The tasks that restart a machine's processes, for any plan. */
public final class Restarts {
    public static final String SERVER = "restart-server";
    public static final String AGENT = "restart-agent";

    /** A server with a large store loads its informers for minutes. */
    public static final Duration SERVER_TIMEOUT = Duration.ofMinutes(15);

    private Restarts() {}

    public static Task ofServer(String machine) {
        return Task.of(Task.Place.HOST, machine, SERVER, Map.of())
                .stoppingServer()
                .withTimeout(SERVER_TIMEOUT);
    }

    public static Task ofAgent(String machine) {
        return Task.of(Task.Place.HOST, machine, AGENT, Map.of());
    }
}
