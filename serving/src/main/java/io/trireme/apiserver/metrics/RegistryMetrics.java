package io.trireme.apiserver.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Sampling;
import com.codahale.metrics.Snapshot;
import com.codahale.metrics.Timer;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prints Dropwizard's metrics: timers and histograms become summaries, meters counters. A summary
 * has a sum only if its metric is of a {@link SummingRegistry}, which has timers that are
 * histograms of Prometheus, too. A name may carry labels as in Prometheus' text, {@code
 * depth{name="a"}}; metrics of one name are one family.
 */
final class RegistryMetrics {
    private static final double[] QUANTILES = {0.5, 0.9, 0.99};
    private static final double NANOS_PER_SECOND = 1e9;
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]|\\\\.)*)\"");

    private static final Pattern ESCAPED = Pattern.compile("\\\\(.)");

    private final PrometheusText text;

    /** The family whose head was printed last. */
    private String family = "";

    private RegistryMetrics(PrometheusText text) {
        this.text = text;
    }

    /** A metric's name taken apart; values are as they were before they were escaped. */
    private record Name(String family, List<String> labels, List<String> values) {
        static Name of(String name) {
            int brace = name.indexOf('{');
            var labels = new ArrayList<String>();
            var values = new ArrayList<String>();
            if (brace > 0) {
                var label = LABEL.matcher(name.substring(brace));
                while (label.find()) {
                    labels.add(label.group(1));
                    values.add(unescaped(label.group(2)));
                }
            }
            String family = brace > 0 ? name.substring(0, brace) : name;
            String clean = family.replaceAll("[^a-zA-Z0-9_:]", "_");
            return new Name(
                    Character.isDigit(clean.charAt(0)) ? "_" + clean : clean, labels, values);
        }

        private static String unescaped(String value) {
            return ESCAPED.matcher(value)
                    .replaceAll(one ->
                            Matcher.quoteReplacement(
                                    one.group(1).equals("n") ? "\n" : one.group(1)));
        }

        /** The same labels under a family whose name ends as its unit or kind wants. */
        Name ending(String suffix) {
            return family.endsWith(suffix) ? this : new Name(family + suffix, labels, values);
        }
    }

    static void print(MetricRegistry registry, PrometheusText text) {
        var metrics = new RegistryMetrics(text);
        // Sorted, so that the metrics of a family follow each other.
        new TreeMap<>(registry.getGauges()).forEach(metrics::gauge);
        new TreeMap<>(registry.getCounters())
                .forEach((name, one) -> metrics.plain(Name.of(name), (double) one.getCount()));
        new TreeMap<>(registry.getMeters())
                .forEach((name, one) ->
                        metrics.plain(Name.of(name).ending("_total"), (double) one.getCount()));
        new TreeMap<>(registry.getHistograms())
                .forEach((name, one) -> metrics.summary(Name.of(name), one, one.getCount(), 1));
        new TreeMap<>(registry.getTimers())
                .forEach((name, one) -> metrics.timer(Name.of(name).ending("_seconds"), one));
    }

    private void timer(Name name, Timer timer) {
        if (timer instanceof SummingRegistry.BucketTimer histogram) {
            head(name, "histogram");
            text.histogram(name.family(), name.labels(), name.values(), histogram.seconds());
        } else {
            summary(name, timer, timer.getCount(), NANOS_PER_SECOND);
        }
    }

    private void gauge(String name, Gauge<?> gauge) {
        if (gauge.getValue() instanceof Number number) {
            plain(Name.of(name), number.doubleValue());
        }
    }

    private void plain(Name name, double value) {
        head(name, UpstreamTypes.isCounter(name.family()) ? "counter" : "gauge");
        text.sample(name.family(), name.labels(), name.values(), value);
    }

    private void summary(Name name, Sampling metric, long count, double divisor) {
        head(name, "summary");
        var labels = new ArrayList<>(name.labels());
        labels.add("quantile");
        Snapshot snapshot = metric.getSnapshot();
        for (double quantile : QUANTILES) {
            var values = new ArrayList<>(name.values());
            values.add(Double.toString(quantile));
            text.sample(name.family(), labels, values, snapshot.getValue(quantile) / divisor);
        }
        if (metric instanceof SummingRegistry.Summed summed) {
            double sum = (double) summed.sum() / divisor;
            text.sample(name.family() + "_sum", name.labels(), name.values(), sum);
        }
        text.sample(name.family() + "_count", name.labels(), name.values(), (double) count);
    }

    private void head(Name name, String type) {
        if (!name.family().equals(family)) {
            family = name.family();
            text.head(family, "", type);
        }
    }
}
