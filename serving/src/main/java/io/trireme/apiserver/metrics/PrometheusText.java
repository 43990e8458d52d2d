package io.trireme.apiserver.metrics;

import com.codahale.metrics.MetricRegistry;

import io.trireme.common.metrics.Buckets;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;

/** Writes Prometheus' text exposition format, version 0.0.4. */
public final class PrometheusText {
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private static final MetricSource PROCESS = new ProcessMetrics();

    private final StringBuilder out = new StringBuilder(16 * 1024);

    private PrometheusText() {}

    /** All metrics of a server, including those of its process. */
    public static String of(
            LabelledMetrics labelled, MetricRegistry registry, List<MetricSource> sources) {
        var text = new PrometheusText();
        labelled.print(text);
        sources.forEach(source -> source.print(text));
        RegistryMetrics.print(registry, text);
        PROCESS.print(text);
        return text.out.toString();
    }

    /** The metrics of one source alone. */
    public static String of(MetricSource source) {
        var text = new PrometheusText();
        source.print(text);
        return text.out.toString();
    }

    /** Begins a metric; its samples follow. */
    public void head(String name, String help, String type) {
        if (!help.isEmpty()) {
            out.append("# HELP ").append(name).append(' ').append(help).append('\n');
        }
        out.append("# TYPE ").append(name).append(' ').append(type).append('\n');
    }

    /** One value; as many label values as labels. */
    public void sample(String name, List<String> labels, List<String> values, double value) {
        sample(name, labels, values, "", "", value);
    }

    /** One value with the time at which it was measured. */
    public void sample(
            String name, List<String> labels, List<String> values, double value, Instant time) {
        sample(name, labels, values, value);
        out.insert(out.length() - 1, " " + time.toEpochMilli());
    }

    private void sample(
            String name,
            List<String> labels,
            List<String> values,
            String extraLabel,
            String extraValue,
            double value) {
        out.append(name);
        boolean extra = !extraLabel.isEmpty();
        if (!labels.isEmpty() || extra) {
            out.append('{');
            for (int i = 0; i < labels.size(); i++) {
                label(labels.get(i), values.get(i), i > 0);
            }
            if (extra) {
                label(extraLabel, extraValue, !labels.isEmpty());
            }
            out.append('}');
        }
        out.append(' ').append(number(value)).append('\n');
    }

    private void label(String label, String value, boolean comma) {
        if (comma) {
            out.append(',');
        }
        String escaped = value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
        out.append(label).append("=\"").append(escaped).append('"');
    }

    static String number(double value) {
        if (value == Math.rint(value) && Math.abs(value) < 1e15) {
            return Long.toString((long) value);
        }
        if (Double.isNaN(value)) {
            return "NaN";
        }
        if (Double.isInfinite(value)) {
            return value > 0 ? "+Inf" : "-Inf";
        }
        // Without an exponent: a bucket's bound is compared as text.
        return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
    }

    /**
     * One child of a histogram.
     *
     * @param bounds upper bounds of the buckets, ascending, without the infinite one
     * @param counts of each bucket alone, one more than there are bounds
     */
    public void histogram(
            String name,
            List<String> labels,
            List<String> values,
            double[] bounds,
            long[] counts,
            double sum) {
        long cumulative = 0;
        for (int i = 0; i < counts.length; i++) {
            cumulative += counts[i];
            String bound = i < bounds.length ? number(bounds[i]) : "+Inf";
            sample(name + "_bucket", labels, values, "le", bound, (double) cumulative);
        }
        sample(name + "_sum", labels, values, sum);
        sample(name + "_count", labels, values, (double) cumulative);
    }

    /** One child of a histogram. */
    public void histogram(String name, List<String> labels, List<String> values, Buckets buckets) {
        histogram(name, labels, values, buckets.bounds(), buckets.counts(), buckets.sum());
    }
}
