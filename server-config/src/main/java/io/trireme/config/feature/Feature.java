package io.trireme.config.feature;

import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.config.report.StatusSource;

import java.util.List;
import java.util.concurrent.Callable;

/**
 * A part of a server, with its routes, status, metrics and lifetime. It overrides what it has.
 *
 * <p>A server adds its features in one order. Their work starts in that order once the server is
 * ready, and they close in reverse. A later feature sees a request first, so it can guard the
 * routes of an earlier one.
 */
public interface Feature extends StatusSource, MetricSource, AutoCloseable {
    /** Returns the handler of its paths below {@code /trireme}, which passes the others on. */
    default ApiHandler before(ApiHandler others) {
        return others;
    }

    @Override
    default List<Problem> problems(ServerReports servers) {
        return List.of();
    }

    @Override
    default void print(PrometheusText text) {}

    /**
     * Returns the starts of the work that needs a ready server. Their results are closed before the
     * API server. If one fails, the server exits.
     */
    default List<Callable<AutoCloseable>> whenReady() {
        return List.of();
    }

    /** Closes what the feature opened when it was created. */
    @Override
    default void close() {}
}
