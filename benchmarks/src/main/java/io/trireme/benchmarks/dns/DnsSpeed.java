package io.trireme.benchmarks.dns;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.ProcessMemory;
import io.trireme.benchmarks.dns.QueryLoad.Query;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.client.ApiClient;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.json.ObjectCodec;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Queries per second of an agent and of CoreDNS. The agent adds an address and nftables rules, so
 * this must run in a network namespace of its own, which {@code benchmarks/run} creates.
 */
public final class DnsSpeed {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final String ZONE = ".default.svc.cluster.local";

    /** The Service range of {@code trireme up} has 254 addresses. */
    private static final int SERVICES = 200;

    private static final int HEADLESS_ENDPOINTS = 20;

    /** kubeadm's Corefile without the plugins for health checks, reloading and forwarding. */
    private static final String COREFILE =
            """
            .:53 {
                bind 127.0.0.11
                errors
                kubernetes cluster.local in-addr.arpa ip6.arpa {
                    kubeconfig KUBECONFIG
                    pods insecure
                    ttl 30
                }
                prometheus 127.0.0.11:9153
                cache 30
                loadbalance
            }
            """;

    private record Server(InetSocketAddress address, RunningCommand process) {
        long cpuNanos() {
            return ProcessHandle.of(process.pid())
                    .orElseThrow()
                    .info()
                    .totalCpuDuration()
                    .orElseThrow()
                    .toNanos();
        }
    }

    private record Round(double perSecond, double cpuMicros, long failed) {}

    private DnsSpeed() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given =
                Arguments.parse(
                        arguments, Map.of("seconds", "5", "rounds", "3", "coredns", "coredns"));
        if (NetworkInterface.networkInterfaces().count() > 1) {
            throw new IllegalStateException(
                    "not in an empty network namespace; use benchmarks/run dns");
        }
        System.out.println("Machine: " + Machine.describe() + "\n");
        boolean met = true;
        try (var cluster = RunningCluster.up(1, 0)) {
            createServices(cluster);
            try (var agent = startAgent(cluster);
                    var coreDns = startCoreDns(cluster, given.values().get("coredns"))) {
                var ours = awaitAnswers(new Server(new InetSocketAddress("127.0.0.10", 53), agent));
                var theirs =
                        awaitAnswers(new Server(new InetSocketAddress("127.0.0.11", 53), coreDns));
                System.out.println(
                        "| queries | Trireme, 1/s | CoreDNS, 1/s | ratio | CPU a query, µs | failed |\n|---|---|---|---|---|---|");
                for (var workload : workloads().entrySet()) {
                    met &=
                            compare(
                                    workload.getKey(),
                                    new QueryLoad(workload.getValue()),
                                    ours,
                                    theirs,
                                    given);
                }
                System.out.printf(
                        Locale.ROOT,
                        "%nResident: agent %.0f MiB, CoreDNS %.0f MiB%n",
                        ProcessMemory.of(agent.pid()).rssMiB(),
                        ProcessMemory.of(coreDns.pid()).rssMiB());
            }
        }
        System.exit(met ? 0 : 1);
    }

    private static Map<String, List<Query>> workloads() {
        var workloads = new LinkedHashMap<String, List<Query>>();
        workloads.put(
                "Services",
                IntStream.range(0, SERVICES).mapToObj(i -> new Query("s" + i + ZONE, 1)).toList());
        workloads.put(
                "search path misses",
                IntStream.range(0, SERVICES)
                        .mapToObj(i -> new Query("www" + i + ".example.com" + ZONE, 0))
                        .toList());
        workloads.put(
                "headless Service", List.of(new Query("headless" + ZONE, HEADLESS_ENDPOINTS)));
        return workloads;
    }

    private static void createServices(RunningCluster cluster)
            throws IOException, InterruptedException {
        var address = List.of(cluster.apiAddress(cluster.servers().getFirst()));
        try (var transport =
                new HttpTransport(HttpTransportConfig.of(address, cluster.adminTls()))) {
            var client = new ApiClient(transport);
            for (int i = 0; i < SERVICES; i++) {
                create(client, Service.class, "s" + i, "\"spec\":{\"ports\":[{\"port\":80}]}");
            }
            create(client, Service.class, "headless", "\"spec\":{\"clusterIP\":\"None\"}");
            String endpoints =
                    IntStream.rangeClosed(1, HEADLESS_ENDPOINTS)
                            .mapToObj(i -> "{\"addresses\":[\"10.244.0." + i + "\"]}")
                            .collect(Collectors.joining(","));
            create(
                    client,
                    EndpointSlice.class,
                    "headless",
                    "\"addressType\":\"IPv4\",\"ports\":[{\"port\":80}],\"endpoints\":["
                            + endpoints
                            + "]");
        }
    }

    private static <T extends HasMetadata> void create(
            ApiClient client, Class<T> type, String name, String members)
            throws InterruptedException {
        String json =
                """
                {"metadata":{"namespace":"default","name":"%1$s",
                "labels":{"kubernetes.io/service-name":"%1$s"}},%2$s}\
                """
                        .formatted(name, members);
        client.resource(type).create(ObjectCodec.read(json.getBytes(UTF_8), type));
    }

    private static RunningCommand startAgent(RunningCluster cluster)
            throws IOException, InterruptedException {
        var created = cluster.trireme("token create");
        created.requireSuccess();
        String join = created.out().strip().replaceFirst(" --data-dir .*", "");
        var command = new ArrayList<>(List.of(("./" + join).split(" ", -1)));
        command.addAll(
                List.of(
                        "--data-dir=" + cluster.folder().resolve("agent"),
                        "--node-name=dns",
                        "--node-ip=127.0.0.1",
                        "--cluster-dns=127.0.0.10",
                        "--resolv-conf="
                                + Files.createFile(cluster.folder().resolve("resolv.conf")),
                        "--disable=kubelet,network,proxy"));
        return RunningCommand.start(command, Map.of("TRIREME_NO_BUILD", "1"), "");
    }

    private static RunningCommand startCoreDns(RunningCluster cluster, String program)
            throws IOException {
        Path corefile =
                Files.writeString(
                        cluster.folder().resolve("Corefile"),
                        COREFILE.replace("KUBECONFIG", cluster.kubeconfig().toString()));
        return RunningCommand.start(List.of(program, "-conf", corefile.toString()), Map.of(), "");
    }

    private static Server awaitAnswers(Server server) throws IOException, InterruptedException {
        var probe = new QueryLoad(List.of(new Query("headless" + ZONE, HEADLESS_ENDPOINTS)));
        long start = System.nanoTime();
        while (probe.run(server.address(), Duration.ofMillis(100)).answered() == 0) {
            if (!server.process().alive() || System.nanoTime() - start > START_LIMIT.toNanos()) {
                throw new IOException(
                        "no answers from " + server.process().await(Duration.ZERO).describe());
            }
        }
        return server;
    }

    /** The servers take turns, after a round each that is not counted. */
    private static boolean compare(
            String name, QueryLoad load, Server ours, Server theirs, Arguments given)
            throws IOException {
        Duration length = Duration.ofSeconds(given.count("seconds"));
        var ourRounds = new ArrayList<Round>();
        var theirRounds = new ArrayList<Round>();
        measure(load, ours, length);
        measure(load, theirs, length);
        for (int i = 0; i < given.count("rounds"); i++) {
            ourRounds.add(measure(load, ours, length));
            theirRounds.add(measure(load, theirs, length));
        }
        Round our = summary(ourRounds);
        Round their = summary(theirRounds);
        System.out.printf(
                Locale.ROOT,
                "| %s | %.0f | %.0f | %.2f | %.1f and %.1f | %d and %d |%n",
                name,
                our.perSecond(),
                their.perSecond(),
                our.perSecond() / their.perSecond(),
                our.cpuMicros(),
                their.cpuMicros(),
                our.failed(),
                their.failed());
        return our.perSecond() >= their.perSecond() && our.failed() == 0;
    }

    private static Round measure(QueryLoad load, Server server, Duration length)
            throws IOException {
        long cpuBefore = server.cpuNanos();
        long start = System.nanoTime();
        var counts = load.run(server.address(), length);
        double seconds = (System.nanoTime() - start) / 1e9;
        double answered = (double) counts.answered();
        return new Round(
                answered / seconds,
                (server.cpuNanos() - cpuBefore) / 1e3 / answered,
                counts.failed());
    }

    /** The round with the median rate, and the failures of all. */
    private static Round summary(List<Round> rounds) {
        Round median =
                rounds.stream()
                        .sorted(Comparator.comparingDouble(Round::perSecond))
                        .toList()
                        .get(rounds.size() / 2);
        return new Round(
                median.perSecond(),
                median.cpuMicros(),
                rounds.stream().mapToLong(Round::failed).sum());
    }
}
