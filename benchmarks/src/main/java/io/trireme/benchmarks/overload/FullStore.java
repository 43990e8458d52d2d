package io.trireme.benchmarks.overload;

import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.overload.Inputs;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Three servers take their quota in Secrets of 500 KiB, restart with it, and list it. */
final class FullStore {
    private static final String SECRETS = Inputs.core("default", "secrets");
    private static final int WRITERS = 4;
    private static final double GIB = 1 << 30;
    private static final double QUOTA_BYTES = 2 * GIB;
    private static final Duration LIST_LIMIT = Duration.ofMinutes(20);

    private FullStore() {}

    static List<Figure> measure(int max, int lists) throws Exception {
        try (var servers = Servers.up(3)) {
            String secret = Inputs.largeSecret();
            Fill fill;
            try (var admin = servers.admin()) {
                fill = Fill.run(admin, SECRETS, secret, WRITERS, max);
            }
            long bytes = (long) fill.stored() * secret.length();
            double restart = servers.restart();
            return List.of(
                    new Figure(
                            "three servers take Secrets of 500 KiB",
                            "507 at the quota of 2 GiB",
                            String.format(Locale.ROOT, "%s; %.2f GiB of JSON", fill, bytes / GIB),
                            fill.full() && bytes > 0.95 * QUOTA_BYTES),
                    new Figure(
                            "all three restart with them",
                            "< 30 s",
                            String.format(Locale.ROOT, "%.1f s", restart),
                            restart < 30),
                    list(servers.cluster(), lists, bytes));
        }
    }

    /** A list is complete if its stream ends properly and is longer than what was written. */
    private static Figure list(RunningCluster cluster, int lists, long bytes)
            throws IOException, InterruptedException {
        var names = cluster.servers();
        var readers = new ArrayList<RunningCommand>();
        long start = System.nanoTime();
        int complete = 0;
        try {
            for (int i = 0; i < lists; i++) {
                readers.add(startCurl(cluster, names.get(i % names.size())));
            }
            for (var reader : readers) {
                var result = reader.await(LIST_LIMIT);
                if (result.success() && Long.parseLong(result.out().strip()) > bytes) {
                    complete++;
                } else {
                    System.err.println(result.describe());
                }
            }
        } finally {
            readers.forEach(RunningCommand::close);
        }
        return new Figure(
                lists + " full lists at once",
                "all complete",
                String.format(
                        Locale.ROOT,
                        "%d complete in %.0f s",
                        complete,
                        Servers.secondsSince(start)),
                complete == lists);
    }

    /** curl needs less CPU for a gigabyte of TLS than the JDK's client. */
    private static RunningCommand startCurl(RunningCluster cluster, String server)
            throws IOException {
        var admin = cluster.admin();
        var command = new ArrayList<>(List.of("curl", "-q", "-sSf", "--http1.1", "--noproxy", "*"));
        command.addAll(List.of("--cacert", admin.ca().toString()));
        command.addAll(List.of("--cert", admin.certificate().toString()));
        command.addAll(List.of("--key", admin.key().toString()));
        command.addAll(List.of("-o", "/dev/null", "-w", "%{size_download}\\n"));
        // As in Kubernetes, curl would get indented JSON, unlike the clients that list so much.
        command.add(cluster.apiAddress(server).resolve(SECRETS + "?pretty=false").toString());
        return RunningCommand.start(command, Map.of(), "");
    }
}
