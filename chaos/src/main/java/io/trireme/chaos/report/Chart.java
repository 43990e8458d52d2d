package io.trireme.chaos.report;

import static io.trireme.chaos.report.Text.id;
import static io.trireme.chaos.report.Text.label;
import static io.trireme.chaos.report.Text.percent;

import io.trireme.chaos.report.SampleBuckets.Bucket;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A scenario's latency on a logarithmic scale, its errors below, and its faults across both.
 *
 * <p>Horizontal positions are percentages and vertical ones pixels, so the chart fits any width and
 * its text keeps its size. Paths cannot have percentages, and lie in a stretched inner SVG.
 */
final class Chart {
    private static final int HEIGHT = 276;
    private static final int LATENCY_TOP = 26;
    private static final int LATENCY_BOTTOM = 190;
    private static final int ERRORS_TOP = 212;
    private static final int ERRORS_BOTTOM = 256;
    private static final int PATH_WIDTH = 1000;
    private static final int TICKS_MAX = 7;

    private final Markup svg;
    private final ScenarioResult scenario;
    private final SampleBuckets timeline;
    private final int firstFault;

    /** The ends of the latency axis, as powers of ten of a millisecond. */
    private final int lowest;

    private final int highest;

    Chart(Markup svg, ScenarioResult scenario, int firstFault) {
        this.svg = svg;
        this.scenario = scenario;
        this.timeline = SampleBuckets.of(scenario);
        this.firstFault = firstFault;
        List<Bucket> served =
                timeline.buckets().stream().filter(bucket -> bucket.ok() > 0).toList();
        lowest =
                (int)
                        Math.floor(
                                served.stream()
                                        .mapToDouble(bucket -> power(bucket.median()))
                                        .reduce(1, Math::min));
        highest =
                (int)
                        Math.ceil(
                                served.stream()
                                        .mapToDouble(bucket -> power(bucket.max()))
                                        .reduce(3, Math::max));
    }

    void write() {
        String name = "Latency and errors over time in " + scenario.name();
        Runnable plot =
                () ->
                        svg.element(
                                "svg",
                                this::plot,
                                "height",
                                HEIGHT,
                                "role",
                                "img",
                                "aria-label",
                                name);
        svg.element(
                "figure",
                () ->
                        svg.element("div", this::latencyLegend, "class", "legend")
                                .element("div", plot, "class", "plot")
                                .element("div", this::errorLegend, "class", "legend"));
    }

    private void latencyLegend() {
        svg.leaf(
                "span",
                "Latency per " + Text.duration(timeline.step()) + " (line: median, dot: slowest)");
        Stream.of(Measured.values())
                .filter(function -> !timeline.of(function).isEmpty())
                .forEach(this::key);
    }

    private void errorLegend() {
        svg.leaf("span", "Errors, also of the clients that use only the affected server");
        key(Sample.Status.FAILED);
        key(Sample.Status.UNKNOWN);
    }

    private void key(Enum<?> series) {
        svg.leaf("span", label(series), "class", "key " + id(series));
    }

    private void plot() {
        axes();
        for (int i = 0; i < scenario.faults().size(); i++) {
            FaultResult fault = scenario.faults().get(i);
            int number = firstFault + i;
            svg.element("g", () -> fault(fault, number), "class", "fault " + id(fault.kind()));
        }
        svg.element(
                "svg",
                () -> Stream.of(Measured.values()).forEach(this::latency),
                "viewBox",
                "0 0 " + PATH_WIDTH + " " + HEIGHT,
                "preserveAspectRatio",
                "none");
        errors();
    }

    private void axes() {
        for (int power = lowest; power <= highest; power++) {
            long millis = (long) Math.pow(10, power);
            String text = power < 0 ? "0.1 ms" : power < 3 ? millis + " ms" : millis / 1000 + " s";
            gridLine(y(power), text);
        }
        long seconds = timeline.length().toSeconds();
        long step = SampleBuckets.roundUp(Math.ceilDiv(seconds, TICKS_MAX));
        for (long second = 0; second <= seconds; second += step) {
            svg.leaf(
                    "text",
                    second + " s",
                    "x",
                    percent(x(Duration.ofSeconds(second))),
                    "y",
                    HEIGHT - 4);
        }
    }

    private void gridLine(double y, String text) {
        svg.empty("line", "class", "grid", "x2", "100%", "y1", y, "y2", y)
                .leaf("text", text, "class", "axis", "x", -8, "y", y + 4);
    }

    private void fault(FaultResult fault, int number) {
        String x = percent(x(fault.start()));
        String width = percent(Math.max(0, x(fault.end()) - x(fault.start())));
        svg.leaf("title", (fault.description() + " " + fault.server()).strip())
                .empty(
                        "rect",
                        "x",
                        x,
                        "width",
                        width,
                        "y",
                        LATENCY_TOP,
                        "height",
                        ERRORS_BOTTOM - LATENCY_TOP)
                .empty("line", "x1", x, "x2", x, "y1", 10, "y2", ERRORS_BOTTOM)
                .empty("circle", "cx", x, "cy", 10, "r", 9)
                .leaf("text", Integer.toString(number), "x", x, "y", 14);
    }

    /** The line is interrupted wherever no request succeeded, so an outage shows as a gap. */
    private void latency(Measured function) {
        var median = new StringBuilder();
        var max = new StringBuilder();
        Duration next = null;
        for (Bucket bucket : timeline.of(function)) {
            if (bucket.ok() > 0) {
                // A segment without length is drawn as a dot.
                median.append(bucket.start().equals(next) ? 'L' : 'M')
                        .append(point(bucket, bucket.median()))
                        .append("h0");
                max.append('M').append(point(bucket, bucket.max())).append("h0");
                next = bucket.start().plus(timeline.step());
            }
        }
        if (next != null) {
            svg.empty("path", "class", "max " + id(function), "d", max)
                    .empty("path", "class", "median " + id(function), "d", median);
        }
    }

    private void errors() {
        var all = new TreeMap<Duration, Integer>();
        var unknown = new TreeMap<Duration, Integer>();
        for (Bucket bucket : timeline.buckets()) {
            all.merge(bucket.start(), bucket.failed() + bucket.unknown(), Integer::sum);
            unknown.merge(bucket.start(), bucket.unknown(), Integer::sum);
        }
        long top = SampleBuckets.roundUp(all.values().stream().reduce(1, Math::max));
        gridLine(ERRORS_TOP, Text.count(top));
        gridLine(ERRORS_BOTTOM, "0");
        svg.leaf(
                "text",
                "errors",
                "class",
                "axis",
                "x",
                -8,
                "y",
                (ERRORS_TOP + ERRORS_BOTTOM) / 2 + 4);
        all.forEach((start, count) -> bar(Sample.Status.FAILED, start, (double) count / top));
        unknown.forEach((start, count) -> bar(Sample.Status.UNKNOWN, start, (double) count / top));
    }

    private void bar(Sample.Status status, Duration start, double share) {
        if (share > 0) {
            double height = Math.max(2, share * (ERRORS_BOTTOM - ERRORS_TOP));
            svg.empty(
                    "rect",
                    "class",
                    "errors " + id(status),
                    "x",
                    percent(x(start)),
                    "width",
                    percent(x(timeline.step())),
                    "y",
                    ERRORS_BOTTOM - height,
                    "height",
                    height);
        }
    }

    private String point(Bucket bucket, Duration latency) {
        double x = x(bucket.start().plus(timeline.step().dividedBy(2))) * PATH_WIDTH;
        return String.format(Locale.ROOT, "%.1f %.1f", x, y(power(latency)));
    }

    private double x(Duration time) {
        return Math.clamp((double) time.toMillis() / timeline.length().toMillis(), 0, 1);
    }

    private double y(double power) {
        return LATENCY_BOTTOM
                - (power - lowest) / (highest - lowest) * (LATENCY_BOTTOM - LATENCY_TOP);
    }

    /** The logarithm of a latency in milliseconds; the axis ends at 0.1 ms. */
    private static double power(Duration latency) {
        return Math.max(-1, Math.log10(Math.max(1, latency.toNanos()) / 1e6));
    }
}
