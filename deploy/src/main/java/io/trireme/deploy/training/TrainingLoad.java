package io.trireme.deploy.training;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;

/**
 * The requests of a busy cluster: the life of its most frequent kinds in JSON and protobuf, lists,
 * watches, and a Deployment that keeps the controllers and the scheduler at work. The JVM compiles
 * for the branches that it saw in training, so variety counts more than rate.
 */
public final class TrainingLoad {
    private static final int CLIENTS = 16;
    private static final int WATCHES_PER_KIND = 3;
    private static final int ROUNDS_PER_LIST = 8;
    private static final int REPLICAS_MAX = 20;

    private final ApiTransport transport;
    private final TrainingRequests requests;
    private final long endNanos;
    private final LongAdder events = new LongAdder();

    /** How much a run did. */
    public record Totals(long requests, long watchEvents) {}

    private TrainingLoad(ApiTransport transport, Duration length) {
        this.transport = transport;
        this.requests = new TrainingRequests(transport);
        this.endNanos = System.nanoTime() + length.toNanos();
    }

    /**
     * Runs in the namespace {@code default} of a new cluster, and leaves objects behind. Each
     * client completes at least one round.
     *
     * @throws IOException if a request fails
     */
    public static Totals run(ApiTransport transport, Duration length)
            throws IOException, InterruptedException {
        return new TrainingLoad(transport, length).run();
    }

    private Totals run() throws IOException, InterruptedException {
        requests.awaitServiceAccount();
        requests.create(TrainingKind.DEPLOYMENT, "web");
        requests.create(TrainingKind.SERVICE, "web");
        var watches = new ArrayList<ApiStream>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var readers = new ArrayList<Future<Void>>();
            try {
                for (TrainingKind kind : TrainingKind.FREQUENT) {
                    for (int i = 0; i < WATCHES_PER_KIND; i++) {
                        ApiStream watch =
                                transport.stream(
                                        ApiCall.get(kind.path() + "?watch=true")
                                                .withHeader(
                                                        "accept",
                                                        i == 0
                                                                ? TrainingRequests.PROTOBUF
                                                                : TrainingRequests.JSON));
                        watches.add(watch);
                        readers.add(threads.submit(() -> read(watch)));
                    }
                }
                awaitAll(threads.invokeAll(clients()));
            } finally {
                watches.forEach(ApiStream::close);
            }
            awaitAll(readers);
        }
        return new Totals(requests.count(), events.sum());
    }

    private List<Callable<Void>> clients() {
        var clients = new ArrayList<Callable<Void>>();
        for (int i = 0; i < CLIENTS; i++) {
            int client = i;
            clients.add(() -> rounds(client));
        }
        return clients;
    }

    private Void rounds(int client) throws IOException, InterruptedException {
        for (int round = 0; round == 0 || System.nanoTime() - endNanos < 0; round++) {
            for (TrainingKind kind : TrainingKind.FREQUENT) {
                String name = "train-" + client + "-" + round;
                if (client % 3 == 0) {
                    requests.create(kind, name);
                } else {
                    requests.createInProtobuf(kind, name);
                }
                requests.get(kind, name);
                switch ((client + round) % 4) {
                    case 0 -> requests.replace(kind, name, TrainingRequests.JSON);
                    case 1 -> requests.replace(kind, name, TrainingRequests.PROTOBUF);
                    case 2 -> requests.label(kind, name);
                    default -> requests.apply(kind, name);
                }
                if ((client + round) % ROUNDS_PER_LIST == 0) {
                    requests.list(kind);
                }
                requests.delete(kind, name);
            }
            if (client == 0) {
                requests.scale("web", round % 2 == 0 ? REPLICAS_MAX : 1);
            }
        }
        return null;
    }

    private Void read(ApiStream watch) throws InterruptedException {
        while (watch.nextLine().isPresent()) {
            events.increment();
        }
        return null;
    }

    static void awaitAll(List<Future<Void>> tasks) throws IOException, InterruptedException {
        for (Future<Void> task : tasks) {
            try {
                task.get();
            } catch (ExecutionException e) {
                throw new IOException("the training load failed: " + e.getCause().getMessage(), e);
            }
        }
    }
}
