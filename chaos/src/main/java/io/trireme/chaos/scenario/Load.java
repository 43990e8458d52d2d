package io.trireme.chaos.scenario;

import io.trireme.chaos.history.Workload;
import io.trireme.chaos.report.Measured;
import io.trireme.chaos.report.Outage;
import io.trireme.chaos.report.Sample.Status;
import io.trireme.chaos.scenario.Measurements.Window;
import io.trireme.chaos.targets.Cleanup;
import io.trireme.client.ApiClient;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The workload, the probes and the status requests of one scenario. */
record Load(Workload workload, Probes probes, Measurements measurements, StatusRecorder status)
        implements AutoCloseable {
    /**
     * @param api the client of a server that no fault has hit
     */
    static Load start(Session session, String name, Supplier<ApiClient> api)
            throws InterruptedException {
        var measurements = new Measurements();
        var workload =
                Workload.startOnEveryServer(
                        session.target().endpoints(),
                        session.namespace(),
                        name,
                        request -> measurements.add(measured(request)));
        var probes = new Probes(measurements, workload::pace);
        var leaders = new LeaderProbes(api, session.namespace(), name + "-probe");
        probes.start(Measured.CONTROLLERS, leaders::probeControllers);
        probes.start(Measured.SCHEDULER, leaders::probeScheduler);
        return new Load(workload, probes, measurements, StatusRecorder.start(session));
    }

    private static Measurements.Request measured(Workload.Request request) {
        return new Measurements.Request(
                request.write() ? Measured.WRITES : Measured.READS,
                request.client(),
                request.balanced(),
                request.startNanos(),
                request.endNanos(),
                switch (request.outcome()) {
                    case ACKNOWLEDGED -> Status.OK;
                    case REFUSED -> Status.FAILED;
                    case UNKNOWN -> Status.UNKNOWN;
                });
    }

    /**
     * @param everyClient whether writes and reads are out while any of the balancer's clients
     *     waits, and not only while all clients do
     */
    Map<Measured, Outage> outages(Window window, boolean everyClient) {
        var outages = new EnumMap<Measured, Outage>(Measured.class);
        for (Measured of : List.of(Measured.WRITES, Measured.READS)) {
            outages.put(
                    of,
                    everyClient
                            ? measurements.slowestBalancedClient(of, window)
                            : measurements.outage(of, window));
        }
        probes.measured().forEach(of -> outages.put(of, measurements.outage(of, window)));
        return outages;
    }

    /** Names the functions that have not worked since a moment; empty if all have. */
    Optional<String> findOutSince(long nanos, boolean everyClient) {
        workload.requireAllAtWork();
        var out = new ArrayList<String>();
        outages(new Window(nanos, nanos, System.nanoTime()), everyClient)
                .forEach((of, outage) -> {
                    if (!outage.recovered()) {
                        out.add(
                                of.name().toLowerCase(Locale.ROOT)
                                        + probes.findError(of)
                                                .map(error -> " (" + error + ")")
                                                .orElse(""));
                    }
                });
        return out.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", out));
    }

    /**
     * Runs a step that starts servers, with fewer requests. On a small machine the full load would
     * make a start take several times as long.
     */
    void slowlyDuring(Cleanup.Step step) throws IOException, InterruptedException {
        workload.setSlow(true);
        try {
            step.run();
        } finally {
            workload.setSlow(false);
        }
    }

    @Override
    public void close() {
        status.close();
        probes.close();
        workload.close();
    }
}
