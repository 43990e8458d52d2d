package io.trireme.chaos.life.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaos.history.Endpoints;
import io.trireme.chaos.life.check.Observation.MissedWrite;
import io.trireme.chaos.life.check.Observation.ServerStates;
import io.trireme.chaos.life.check.Observation.Write;
import io.trireme.chaos.report.Sample;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The workload's data: ConfigMaps and Secrets that are written once and never deleted. */
final class Ledger {
    static final String NAMESPACE = "/api/v1/namespaces/life";

    private static final List<String> RESOURCES = List.of("configmaps", "secrets");

    private final Journal journal;
    private final AtomicInteger count = new AtomicInteger();
    private volatile Optional<Entry> latest = Optional.empty();

    private record Entry(String resource, Write write) {}

    Ledger(Journal journal) {
        this.journal = journal;
    }

    /**
     * @throws IOException unless the write is acknowledged
     */
    void write(Connection server) throws IOException, InterruptedException {
        int number = count.incrementAndGet();
        String key = "entry-%06d".formatted(number);
        String value = Base64.getEncoder().encodeToString(("value of " + key).getBytes(UTF_8));
        // Few are Secrets, because every rotation writes all of them again.
        String resource = number % 8 == 1 ? "secrets" : "configmaps";
        String object =
                """
                {"metadata": {"name": "%s"}, "data": {"value": "%s"}}\
                """
                        .formatted(key, value);
        Duration sent = journal.now();
        Sample.Status status = Sample.Status.UNKNOWN;
        try {
            ApiResponse response = server.call(Connection.post(NAMESPACE + "/" + resource, object));
            if (!response.success()) {
                status = response.status() == 504 ? Sample.Status.UNKNOWN : Sample.Status.FAILED;
                throw new IOException(
                        "a write was rejected: " + new String(response.body(), UTF_8));
            }
            status = Sample.Status.OK;
            var write = new Write(key, value, sent, journal.now());
            journal.observe(write);
            latest = Optional.of(new Entry(resource, write));
        } finally {
            journal.addWrite(sent, status);
        }
    }

    /** Reads the latest write, because a server may lack data only while a fault lasts. */
    void readLatest(Connection server) throws IOException, InterruptedException {
        Entry entry = latest.orElseThrow();
        int status =
                server.call(
                                ApiCall.get(
                                        NAMESPACE
                                                + "/"
                                                + entry.resource()
                                                + "/"
                                                + entry.write().key()))
                        .status();
        if (status == 404) {
            journal.observe(new MissedWrite(server.name(), entry.write()));
        } else if (status != 200) {
            throw new IOException("a read returned " + status);
        }
    }

    static Map<String, String> read(Connection server) throws IOException, InterruptedException {
        var entries = new TreeMap<String, String>();
        for (String resource : RESOURCES) {
            for (JsonNode item : server.get(NAMESPACE + "/" + resource).path("items")) {
                String name = item.requiredAt("/metadata/name").asString();
                if (name.startsWith("entry-")) {
                    entries.put(name, item.at("/data/value").asString(""));
                }
            }
        }
        return entries;
    }

    /**
     * Observes the entries of every ready server.
     *
     * @param whole whether all servers must be ready
     */
    void observeStates(Endpoints endpoints, boolean whole)
            throws IOException, InterruptedException {
        Duration at = journal.now();
        var states = readReady(endpoints);
        if (whole && states.size() < endpoints.servers().size()) {
            throw new IOException("not all servers are ready, only " + states.keySet());
        }
        if (Set.copyOf(states.values()).size() > 1 && !states.equals(readReady(endpoints))) {
            // A write whose client gave up was still on its way.
            throw new IOException("the entries change although no client writes");
        }
        journal.observe(new ServerStates(at, states));
    }

    private Map<String, Map<String, String>> readReady(Endpoints endpoints)
            throws IOException, InterruptedException {
        var states = new TreeMap<String, Map<String, String>>();
        for (String name : endpoints.servers().keySet()) {
            try (var server = Connection.to(endpoints, name)) {
                if (isReady(name, server)) {
                    states.put(name, read(server));
                }
            }
        }
        return states;
    }

    private boolean isReady(String name, Connection server) throws InterruptedException {
        try {
            server.text(ApiCall.get("/readyz"));
            return true;
        } catch (IOException e) {
            journal.log("the entries of " + name + " are not compared: " + e.getMessage());
            return false;
        }
    }
}
