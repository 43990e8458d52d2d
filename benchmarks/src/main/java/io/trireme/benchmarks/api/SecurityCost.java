package io.trireme.benchmarks.api;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.ClosedLoop;
import io.trireme.benchmarks.load.Percentiles;
import io.trireme.benchmarks.load.PhaseResult;
import io.trireme.chaostests.cluster.RunningCluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * The throughput of a server with the default audit, encryption and Node authorizer, relative to
 * one without them. Both run at once and get load in turns, so that noise affects both. Each is a
 * cluster of one server, because replication would hide the cost.
 */
public final class SecurityCost {
    private static final int CLIENTS = 64;

    private static final String RBAC_ONLY =
            """
            {apiVersion: apiserver.config.k8s.io/v1, kind: AuthorizationConfiguration,
             authorizers: [{type: RBAC, name: rbac}]}
            """;

    private static final String PLAINTEXT =
            """
            {apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration,
             resources: [{resources: [secrets], providers: [{identity: {}}]}]}
            """;

    private final Calls secured;
    private final Calls plain;
    private final Arguments given;

    private SecurityCost(Calls secured, Calls plain, Arguments given) {
        this.secured = secured;
        this.plain = plain;
        this.given = given;
    }

    /** Measures and prints rows for docs/evidence/benchmarks.md. */
    public static void main(String[] arguments) throws Exception {
        var given =
                Arguments.parse(arguments, Map.of("rounds", "9", "seconds", "1", "warmup", "15"));
        System.out.println("Machine: " + Machine.describe() + "\n");
        Path root = Files.createTempDirectory(given.folder(), "trireme-");
        List<String> without =
                List.of(
                        "audit-log-path=none",
                        "authorization-config="
                                + Files.writeString(root.resolve("authorization.yaml"), RBAC_ONLY),
                        "encryption-provider-config="
                                + Files.writeString(root.resolve("encryption.yaml"), PLAINTEXT));
        try (var secured =
                        RunningCluster.upWithSettings(
                                Files.createTempDirectory(given.folder(), "trireme-"),
                                1,
                                List.of());
                var plain = RunningCluster.upWithSettings(root, 1, without);
                var toSecured = connect(secured);
                var toPlain = connect(plain)) {
            var cost = new SecurityCost(new Calls(toSecured), new Calls(toPlain), given);
            System.out.println(
                    "| request | with | without | ratio (goal: 0.9) |\n|---|---|---|---|");
            cost.measure("create a Secret", Calls::createSecret);
            cost.measure("GET a Secret", Calls::getSecret);
            cost.measure("create a ConfigMap", Calls::create);
        }
    }

    private static HttpConnections connect(RunningCluster cluster)
            throws IOException, InterruptedException {
        return HttpConnections.open(cluster, cluster.servers().getFirst(), CLIENTS);
    }

    private record Round(double secured, double plain) {}

    private void measure(String request, Function<Calls, ClosedLoop.Call> call)
            throws InterruptedException {
        var warmUp = Duration.ofSeconds(given.count("warmup"));
        ClosedLoop.warmUp(CLIENTS, warmUp, call.apply(secured));
        ClosedLoop.warmUp(CLIENTS, warmUp, call.apply(plain));
        var rounds = new ArrayList<Round>();
        for (int i = 0; i < given.count("rounds"); i++) {
            rounds.add(new Round(perSecond(call.apply(secured)), perSecond(call.apply(plain))));
        }
        System.out.printf(
                Locale.ROOT,
                "| %s | %,.0f/s | %,.0f/s | %.2f |%n",
                request,
                Percentiles.of(rounds, Round::secured).p50(),
                Percentiles.of(rounds, Round::plain).p50(),
                Percentiles.of(rounds, round -> round.secured() / round.plain()).p50());
    }

    private double perSecond(ClosedLoop.Call call) throws InterruptedException {
        PhaseResult result =
                ClosedLoop.run(
                        CLIENTS,
                        Duration.ofMillis(200),
                        Duration.ofSeconds(given.count("seconds")),
                        call);
        if (result.errors() > 0) {
            throw new IllegalStateException(result.errors() + " requests failed");
        }
        return result.perSecond();
    }
}
