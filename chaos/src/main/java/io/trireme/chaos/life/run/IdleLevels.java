package io.trireme.chaos.life.run;

import io.trireme.chaos.life.LifeCluster;
import io.trireme.chaos.life.check.Observation.Usage;
import io.trireme.chaos.targets.Directories;
import io.trireme.client.ApiCall;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/** The resources of an idle cluster, compared between the start and the end of its life. */
final class IdleLevels {
    private static final long MIB = 1 << 20;
    private static final String DISK = "bytes on the disk";
    private static final Duration WINDOW = Duration.ofSeconds(8);

    /** The growth that pools, caches and uncollected garbage explain. */
    private static final Map<String, Long> METRICS =
            Map.of(
                    "jvm_memory_heap_used_bytes",
                    192 * MIB,
                    "jvm_threads_current",
                    40L,
                    "process_open_fds",
                    80L,
                    "trireme_object_memory_bytes",
                    32 * MIB);

    /**
     * A round may leave a store or an archive that was set aside, which only an operator deletes.
     */
    private static final long DISK_BYTES_PER_ROUND = 16 * MIB;

    private final LifeCluster cluster;
    private final Journal journal;

    /** The highest value of any server, since the leaders will be others at the end. */
    private final Map<String, Long> idle = new TreeMap<>();

    IdleLevels(LifeCluster cluster, Journal journal) {
        this.cluster = cluster;
        this.journal = journal;
    }

    void measureStart() throws IOException, InterruptedException {
        for (String server : cluster.endpoints().servers().keySet()) {
            measure(server).forEach((resource, value) -> idle.merge(resource, value, Math::max));
        }
    }

    /** Observes the lowest use of each resource, as soon as all are idle or after the timeout. */
    void observe(int rounds) throws IOException, InterruptedException {
        Duration deadline = journal.now().plus(Eventually.TIMEOUT);
        var lowest = new TreeMap<String, Usage>();
        do {
            for (Usage usage : Eventually.get(() -> sample(rounds))) {
                lowest.merge(
                        usage.resource(),
                        usage,
                        BinaryOperator.minBy(Comparator.comparingLong(Usage::now)));
            }
        } while (!lowest.values().stream().allMatch(Usage::isIdle)
                && journal.now().compareTo(deadline) < 0);
        lowest.values().forEach(journal::observe);
    }

    private List<Usage> sample(int rounds) throws IOException, InterruptedException {
        Set<Path> before = BucketFiles.list(cluster.bucket());
        Thread.sleep(WINDOW);
        var usages = new ArrayList<Usage>();
        // An idle cluster uploads one file every 30 s.
        usages.add(
                new Usage(
                        "uploads in " + WINDOW.toSeconds() + " s",
                        0,
                        1,
                        BucketFiles.addedSince(before, cluster.bucket()).size()));
        for (String server : cluster.endpoints().servers().keySet()) {
            measure(server)
                    .forEach((resource, value) ->
                            usages.add(
                                    new Usage(
                                            resource + " of " + server,
                                            idle.getOrDefault(resource, 0L),
                                            resource.equals(DISK)
                                                    ? (rounds + 1) * DISK_BYTES_PER_ROUND
                                                    : METRICS.get(resource),
                                            value)));
        }
        return usages;
    }

    private Map<String, Long> measure(String server) throws IOException, InterruptedException {
        var values = new TreeMap<String, Long>();
        try (var connection = Connection.to(cluster.endpoints(), server)) {
            connection
                    .text(ApiCall.get("/metrics"))
                    .lines()
                    .map(line -> line.split(" ", 2))
                    .filter(words -> METRICS.containsKey(words[0]))
                    .forEach(words -> values.put(words[0], (long) Double.parseDouble(words[1])));
        }
        try (var files = Files.walk(cluster.directory().resolve(server))) {
            values.put(
                    DISK,
                    files.mapToLong(file -> file.toFile().length()).sum()
                            - keptPackageBytes(server));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return values;
    }

    /** A server keeps one package after an upgrade, for the workers that return later. */
    private long keptPackageBytes(String server) throws IOException {
        Path packages = cluster.directory().resolve(server).resolve("packages");
        return Files.notExists(packages)
                ? 0
                : Directories.list(packages).stream()
                        .filter(file -> !file.toString().endsWith(".part"))
                        .mapToLong(file -> file.toFile().length())
                        .max()
                        .orElse(0);
    }
}
