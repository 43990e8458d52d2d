package io.trireme.benchmarks.overload;

import io.trireme.benchmarks.load.Percentiles;
import io.trireme.chaostests.overload.ApiCaller;
import io.trireme.chaostests.overload.Inputs;
import io.trireme.chaostests.overload.RepeatingClients;
import io.trireme.chaostests.overload.SilentWebhook;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The latency of one tenant's Lease renewals while another tenant floods the same server. */
final class TenantFlood {
    private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/quiet/leases";
    private static final Duration INTERVAL = Duration.ofMillis(20);
    private static final Duration RAMP_UP = Duration.ofSeconds(5);
    private static final Duration RAMP_UP_MAX = Duration.ofMinutes(3);
    private static final int FLOODERS = 260;
    private static final double GOAL = 3;

    private record Renewals(double p99Millis, int failed) {}

    private final ApiCaller quiet;
    private final Duration window;
    private int renewals;

    private TenantFlood(ApiCaller quiet, Duration window) {
        this.quiet = quiet;
        this.window = window;
    }

    static List<Figure> measure(Duration window) throws Exception {
        try (var servers = Servers.up(1);
                var webhook = SilentWebhook.open();
                var admin = servers.admin();
                var quiet = admin.createTenant("quiet");
                var held = admin.createTenant("held");
                var busy = admin.createTenant("busy")) {
            quiet.create(LEASES, Inputs.named("operator"));
            webhook.blockConfigMaps(admin, "held");
            var flood = new TenantFlood(quiet, window);
            long warmUp = System.nanoTime();
            while (System.nanoTime() - warmUp < window.toNanos()) {
                flood.renew();
            }
            var baseline = flood.renewForWindow();
            var slow = flood.compare(baseline, "writes that a webhook holds", held, "held");
            var fast = flood.compare(baseline, "writers without a pause", busy, "busy");
            limitSeats(admin);
            return List.of(
                    slow, fast, flood.compare(baseline, "such writers in 18 seats", busy, "busy"));
        }
    }

    /** Kubernetes' default of 266 seats for the tenants' level assumes many more cores than two. */
    private static void limitSeats(ApiCaller admin) throws IOException, InterruptedException {
        int status =
                admin.patch(
                        "/apis/flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations/workload-low",
                        """
                        {"metadata":{"annotations":{"apf.kubernetes.io/autoupdate-spec":"false"}},
                         "spec":{"limited":{"nominalConcurrencyShares":4,"borrowingLimitPercent":0}}}\
                        """);
        if (status != 200) {
            throw new IOException("patching the priority level returned " + status);
        }
    }

    private Figure compare(Renewals baseline, String what, ApiCaller noisy, String namespace)
            throws IOException, InterruptedException {
        String maps = Inputs.core(namespace, "configmaps");
        String map = Inputs.smallConfigMap();
        try (var flood =
                RepeatingClients.start(
                        "flood", FLOODERS, Duration.ZERO, _ -> noisy.post(maps, map))) {
            awaitRampUp(flood);
            var loaded = renewForWindow();
            double ratio = loaded.p99Millis() / baseline.p99Millis();
            int failed = baseline.failed() + loaded.failed();
            return new Figure(
                    "another tenant's p99, quiet and beside " + FLOODERS + " " + what,
                    "at most 3 times",
                    String.format(
                            Locale.ROOT,
                            "%.1f and %.1f ms: %.1f times; %d failed; %s",
                            baseline.p99Millis(),
                            loaded.p99Millis(),
                            ratio,
                            failed,
                            flood),
                    ratio <= GOAL && failed == 0);
        }
    }

    /** A flood whose clients are still connecting is not yet a flood. */
    private static void awaitRampUp(RepeatingClients flood)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        do {
            if (System.nanoTime() - start > RAMP_UP_MAX.toNanos()) {
                throw new IOException("too few responses after " + RAMP_UP_MAX + ": " + flood);
            }
            Thread.sleep(RAMP_UP);
        } while (flood.total() - flood.count(RepeatingClients.NO_RESPONSE) < FLOODERS);
    }

    /** Renews one request at a time, as a Lease's holder does. */
    private Renewals renewForWindow() throws IOException, InterruptedException {
        var millis = new ArrayList<Double>();
        int failed = 0;
        long start = System.nanoTime();
        while (System.nanoTime() - start < window.toNanos()) {
            long sent = System.nanoTime();
            failed += renew() == 200 ? 0 : 1;
            long took = System.nanoTime() - sent;
            millis.add(took / 1e6);
            Thread.sleep(INTERVAL.minusNanos(took));
        }
        return new Renewals(Percentiles.of(millis, Double::doubleValue).p99(), failed);
    }

    private int renew() throws IOException, InterruptedException {
        return quiet.patch(
                LEASES + "/operator", "{\"spec\":{\"leaseTransitions\":" + ++renewals + "}}");
    }
}
