package io.trireme.benchmarks;

import io.trireme.api.codec.Json;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiStream;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The watches of several consoles on one server, each console on a connection of its own. */
final class ConsoleWatches implements AutoCloseable {
    private final List<HttpTransport> transports = new ArrayList<>();
    private final List<ApiStream> streams = new ArrayList<>();
    private final List<BlockingQueue<Line>> documents = new ArrayList<>();
    private final List<BlockingQueue<Line>> events = new ArrayList<>();

    private record Line(Instant received, JsonNode json) {}

    private ConsoleWatches() {}

    static ConsoleWatches open(RunningCluster cluster, String server, int consoles)
            throws IOException, InterruptedException {
        var watches = new ConsoleWatches();
        for (int i = 0; i < consoles; i++) {
            var transport =
                    new HttpTransport(
                            HttpTransportConfig.of(
                                    List.of(cluster.apiAddress(server)), cluster.adminTls()));
            watches.transports.add(transport);
            watches.documents.add(watches.watch(transport, "/trireme/v1/cluster"));
            watches.events.add(watches.watch(transport, "/trireme/v1/events"));
        }
        return watches;
    }

    private BlockingQueue<Line> watch(HttpTransport transport, String path)
            throws IOException, InterruptedException {
        ApiStream stream = transport.stream(ApiCall.get(path + "?watch=true"));
        streams.add(stream);
        if (stream.status() != 200) {
            throw new IOException(path + " returned HTTP " + stream.status());
        }
        var lines = new LinkedBlockingQueue<Line>();
        Thread.ofVirtual().name("console").start(() -> read(stream, lines));
        return lines;
    }

    private static void read(ApiStream stream, BlockingQueue<Line> into) {
        try {
            for (var line = stream.nextLine(); line.isPresent(); line = stream.nextLine()) {
                if (line.get().length > 0) {
                    into.add(new Line(Instant.now(), Json.parse(line.get())));
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns when the last console got a Raft leader other than this one. */
    Instant awaitLeader(String previous, Duration limit) throws IOException, InterruptedException {
        var times = new ArrayList<Instant>();
        for (var lines : documents) {
            times.add(
                    await(
                                    lines,
                                    document ->
                                            !document.at("/leaders/0/server")
                                                            .asString(previous)
                                                            .equals(previous)
                                                    && !document.at("/leaders/0/server").isNull(),
                                    limit)
                            .received());
        }
        return Collections.max(times);
    }

    JsonNode awaitElection(String previous, Instant after, Duration limit)
            throws IOException, InterruptedException {
        return await(
                        events.getFirst(),
                        event ->
                                event.path("type").asString().equals("election")
                                        && event.path("from").asString("").equals(previous)
                                        && Instant.parse(event.path("time").asString())
                                                .isAfter(after),
                        limit)
                .json();
    }

    private static Line await(BlockingQueue<Line> lines, Predicate<JsonNode> wanted, Duration limit)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (true) {
            Line line = lines.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (line == null) {
                throw new IOException(
                        "a console got no expected line in " + limit.toSeconds() + " s");
            }
            if (wanted.test(line.json())) {
                return line;
            }
        }
    }

    @Override
    public void close() {
        streams.forEach(ApiStream::close);
        transports.forEach(HttpTransport::close);
    }
}
