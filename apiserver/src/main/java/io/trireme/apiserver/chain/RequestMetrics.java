package io.trireme.apiserver.chain;

import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.WaitingTime;
import io.trireme.apiserver.metrics.LabelledMetrics;

import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleConsumer;

/** Counts and times requests under Kubernetes' names. */
final class RequestMetrics {
    private static final double[] DURATION_SECONDS = {
        0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1.0, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20,
        30, 45, 60
    };

    private static final double[] SLI_SECONDS =
            Arrays.stream(DURATION_SECONDS).filter(bound -> bound >= 0.05).toArray();

    private static final double[] CERTIFICATE_SECONDS = {
        0,
        1800,
        3600,
        7200,
        21_600,
        43_200,
        86_400,
        172_800,
        345_600,
        604_800,
        2_592_000,
        7_776_000,
        15_552_000,
        31_104_000
    };

    /** Only these paths become label values; clients can send any. */
    private static final Set<String> PATHS =
            Set.of("/healthz", "/livez", "/readyz", "/metrics", "/version", "/api", "/apis");

    /** Whatever their method is, Kubernetes counts requests for these as one verb. */
    private static final Set<String> CONNECTED = Set.of("attach", "exec", "portforward", "proxy");

    private static final int CACHED_MAX = 2000;

    private record Outcome(Labels labels, int code, boolean inSli) {}

    private record Series(LongAdder total, DoubleConsumer seconds, DoubleConsumer sliSeconds) {}

    private final Map<Outcome, Series> cached = new ConcurrentHashMap<>();
    private final LabelledMetrics.Counter total;
    private final LabelledMetrics.Histogram duration;
    private final LabelledMetrics.Histogram sliDuration;
    private final LabelledMetrics.Gauge longRunning;
    private final LabelledMetrics.Counter terminations;
    private final DoubleConsumer certificateSeconds;

    RequestMetrics(LabelledMetrics metrics) {
        total =
                metrics.counter(
                        "apiserver_request_total",
                        "Number of requests, by verb, resource and response code.",
                        "verb",
                        "dry_run",
                        "group",
                        "version",
                        "resource",
                        "subresource",
                        "scope",
                        "component",
                        "code");
        duration =
                metrics.histogram(
                        "apiserver_request_duration_seconds",
                        "Time until the response to a request was complete.",
                        DURATION_SECONDS,
                        "verb",
                        "dry_run",
                        "group",
                        "version",
                        "resource",
                        "subresource",
                        "scope",
                        "component");
        sliDuration =
                metrics.histogram(
                        "apiserver_request_sli_duration_seconds",
                        "Duration of the requests for resources, except watches and streams, without the time in queues and admission webhooks.",
                        SLI_SECONDS,
                        "verb",
                        "group",
                        "version",
                        "resource",
                        "subresource",
                        "scope",
                        "component");
        terminations =
                metrics.counter(
                        "apiserver_request_terminations_total",
                        "Requests that the server ended to protect itself.",
                        "verb",
                        "group",
                        "version",
                        "resource",
                        "subresource",
                        "scope",
                        "component",
                        "code");
        certificateSeconds =
                metrics.histogram(
                                "apiserver_client_certificate_expiration_seconds",
                                "Remaining lifetime of the certificate of each request that has one.",
                                CERTIFICATE_SECONDS)
                        .of();
        longRunning =
                metrics.gauge(
                        "apiserver_longrunning_requests",
                        "Watches and streams that are open now.",
                        "verb",
                        "group",
                        "version",
                        "resource",
                        "subresource",
                        "scope",
                        "component");
    }

    void done(
            ApiRequest request,
            RequestInfo info,
            boolean known,
            int code,
            long nanos,
            WaitingTime waits) {
        var outcome = new Outcome(labels(request, info, known), code, known && !info.longRunning());
        var series = cached.get(outcome);
        if (series == null) {
            series = seriesOf(outcome);
            if (cached.size() < CACHED_MAX) {
                cached.put(outcome, series);
            }
        }
        series.total.increment();
        series.seconds.accept((double) nanos / 1e9);
        series.sliSeconds.accept((double) (nanos - waits.nanos()) / 1e9);
    }

    private Series seriesOf(Outcome outcome) {
        var what = outcome.labels;
        var seconds =
                duration.of(
                        what.verb,
                        what.dryRun,
                        what.group,
                        what.version,
                        what.resource,
                        what.subresource,
                        what.scope,
                        "apiserver");
        DoubleConsumer sliSeconds =
                outcome.inSli
                        ? sliDuration.of(
                                what.verb,
                                what.group,
                                what.version,
                                what.resource,
                                what.subresource,
                                what.scope,
                                "apiserver")
                        : _ -> {};
        return new Series(
                total.of(
                        what.verb,
                        what.dryRun,
                        what.group,
                        what.version,
                        what.resource,
                        what.subresource,
                        what.scope,
                        "apiserver",
                        Integer.toString(outcome.code)),
                seconds,
                sliSeconds);
    }

    void terminated(ApiRequest request, RequestInfo info, boolean known, int code) {
        var what = labels(request, info, known);
        terminations.increment(
                what.verb,
                what.group,
                what.version,
                what.resource,
                what.subresource,
                what.scope,
                "apiserver",
                Integer.toString(code));
    }

    void certificatePresented(X509Certificate certificate, long nowMillis) {
        certificateSeconds.accept(
                (double) (certificate.getNotAfter().toInstant().toEpochMilli() - nowMillis) / 1000);
    }

    void watching(ApiRequest request, RequestInfo info, boolean known, int change) {
        var what = labels(request, info, known);
        longRunning.add(
                change,
                what.verb,
                what.group,
                what.version,
                what.resource,
                what.subresource,
                what.scope,
                "apiserver");
    }

    private record Labels(
            String verb,
            String dryRun,
            String group,
            String version,
            String resource,
            String subresource,
            String scope) {}

    private static Labels labels(ApiRequest request, RequestInfo info, boolean known) {
        String dryRun = request.query().has("dryRun") ? "All" : "";
        if (!info.resourceRequest() || !known) {
            String path = PATHS.contains(info.path()) ? info.path() : "";
            return new Labels(verbOf(request, info), dryRun, "", "", "", path, "");
        }
        String scope =
                !info.name().isEmpty()
                        ? "resource"
                        : info.namespace().isEmpty() ? "cluster" : "namespace";
        return new Labels(
                verbOf(request, info),
                dryRun,
                info.group(),
                info.version(),
                info.resource(),
                info.subresource(),
                scope);
    }

    private static String verbOf(ApiRequest request, RequestInfo info) {
        if (CONNECTED.contains(info.subresource())) {
            return "CONNECT";
        }
        if (info.isWatch()) {
            return "WATCH";
        }
        return switch (info.verb()) {
            case "get" -> "GET";
            case "list", "deletecollection", "delete", "head", "options" ->
                    info.verb().toUpperCase(Locale.ROOT);
            case "create", "post" -> "POST";
            case "update", "put" -> "PUT";
            case "patch" ->
                    request.headers()
                                    .first("Content-Type")
                                    .orElse("")
                                    .startsWith("application/apply-patch")
                            ? "APPLY"
                            : "PATCH";
            case String _ -> "other";
        };
    }
}
