package io.trireme.node.kubelet.server;

import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.node.kubelet.KubeletConfig;
import io.trireme.node.kubelet.stats.NodeStatistics;

import java.util.List;
import java.util.function.Supplier;

/**
 * The sources of the endpoints that report on the kubelet.
 *
 * @param healthProblems for {@code /healthz}; empty when healthy
 */
public record KubeletReports(
        KubeletConfig config,
        Supplier<List<String>> healthProblems,
        NodeStatistics statistics,
        MetricSource probes) {}
