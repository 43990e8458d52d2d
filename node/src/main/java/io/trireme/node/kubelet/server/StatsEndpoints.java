package io.trireme.node.kubelet.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.serving.TextReply;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/** {@code /stats/summary}, {@code /configz} and the paths below {@code /metrics}. */
record StatsEndpoints(KubeletReports reports) {
    /** The words that Go's {@code strconv.ParseBool} reads as true. */
    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "TRUE", "True");

    ApiReply stats(ApiRequest request, List<String> parameters) throws InterruptedException {
        if (!parameters.equals(List.of("summary"))) {
            return TextReply.pageNotFound();
        }
        try {
            return json(
                    SummaryJson.of(
                            TRUE.contains(request.query().text("only_cpu_and_memory"))
                                    ? reports.statistics().cpuAndMemory()
                                    : reports.statistics().summary()));
        } catch (IOException e) {
            return failure(e);
        }
    }

    ApiReply metrics(List<String> parameters) throws InterruptedException {
        try {
            return switch (String.join("/", parameters)) {
                case "resource" -> text(new ResourceMetrics(reports.statistics().cpuAndMemory()));
                case "cadvisor" -> text(new CadvisorMetrics(reports.statistics().machine()));
                case "probes" -> text(reports.probes());
                default -> TextReply.pageNotFound();
            };
        } catch (IOException e) {
            return failure(e);
        }
    }

    ApiReply configz() {
        return json(ConfigzJson.of(reports.config()));
    }

    private static ApiReply failure(IOException e) {
        return TextReply.of(500, "cannot read the node's statistics: " + e);
    }

    private static ApiReply json(JsonNode body) {
        return new ApiReply.Full(
                200, HttpHeaders.of("Content-Type", "application/json"), Json.write(body));
    }

    static ApiReply text(MetricSource source) {
        return new ApiReply.Full(
                200,
                HttpHeaders.of("Content-Type", PrometheusText.CONTENT_TYPE),
                PrometheusText.of(source).getBytes(UTF_8));
    }
}
