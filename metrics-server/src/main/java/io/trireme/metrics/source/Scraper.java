package io.trireme.metrics.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.metrics.usage.NodeUsage;
import io.trireme.metrics.usage.Scrape;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** Scrapes each kubelet once per interval, and keeps the latest result for 1.5 intervals. */
public final class Scraper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Scraper.class);
    private static final int RESPONSE_BYTES_MAX = 2 << 20;

    /** Nodes that appear together start this far apart, so their scrapes stay spread. */
    private static final Duration STAGGER = Duration.ofMillis(10);

    /**
     * @param requestedNanos when the scrape began
     */
    private record Latest(NodeUsage usage, long requestedNanos) {}

    private final KubeletReader kubelets;
    private final Duration interval;
    private final LongSupplier nanoTime;
    private final Map<String, Target> targets = new ConcurrentHashMap<>();
    private final LabelledMetrics metrics = new LabelledMetrics();
    private final LabelledMetrics.Counter requests =
            metrics.counter(
                    "metrics_server_kubelet_request_total", "Scrapes of kubelets.", "success");
    private final LabelledMetrics.Histogram durations =
            metrics.histogram(
                    "metrics_server_kubelet_request_duration_seconds",
                    "Duration of the scrapes of kubelets.",
                    new double[] {.005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10});
    private boolean closed;

    public Scraper(KubeletReader kubelets, Duration interval, LongSupplier nanoTime) {
        this.kubelets = kubelets;
        this.interval = interval;
        this.nanoTime = nanoTime;
        requests.initialize("true");
        requests.initialize("false");
    }

    public MetricSource metrics() {
        return metrics;
    }

    /** Scrapes the kubelets among these nodes from now on, and no others. */
    public synchronized void sync(List<NodeSource> nodes) {
        var gone = new HashSet<>(targets.keySet());
        int added = 0;
        for (NodeSource source : nodes) {
            if (!closed && source instanceof NodeSource.Kubelet kubelet) {
                if (gone.remove(kubelet.name())) {
                    targets.get(kubelet.name()).kubelet = kubelet;
                } else {
                    long delayNanos = STAGGER.toNanos() * added++ % interval.toNanos();
                    var target = new Target(kubelet, Duration.ofNanos(delayNanos));
                    targets.put(kubelet.name(), target);
                    target.thread.start();
                }
            }
        }
        gone.forEach(name -> targets.remove(name).thread.interrupt());
    }

    /** The usage on a node; none if its last successful scrape is too old. */
    NodeUsage usage(String node) {
        Target target = targets.get(node);
        if (target == null) {
            return NodeUsage.NONE;
        }
        Latest latest = target.latest;
        long ageNanos = nanoTime.getAsLong() - latest.requestedNanos();
        return ageNanos <= interval.toNanos() * 3 / 2 ? latest.usage() : NodeUsage.NONE;
    }

    @Override
    public synchronized void close() {
        closed = true;
        sync(List.of());
    }

    /** One kubelet and its thread. */
    private final class Target {
        private final Thread thread;
        private volatile NodeSource.Kubelet kubelet;
        private volatile Latest latest = new Latest(NodeUsage.NONE, 0);
        private boolean failing;

        Target(NodeSource.Kubelet kubelet, Duration delay) {
            this.kubelet = kubelet;
            this.thread =
                    Thread.ofVirtual().name("scrape-" + kubelet.name()).unstarted(() -> run(delay));
        }

        private void run(Duration delay) {
            try {
                Thread.sleep(delay);
                // A rate needs two readings, so the first success is followed up early.
                boolean first = true;
                while (true) {
                    long start = nanoTime.getAsLong();
                    boolean success = scrape(start);
                    long tookNanos = nanoTime.getAsLong() - start;
                    requests.increment(Boolean.toString(success));
                    durations.observe(tookNanos / 1e9);
                    Thread.sleep(
                            first && success
                                    ? interval.dividedBy(4)
                                    : interval.minusNanos(tookNanos));
                    first &= !success;
                }
            } catch (InterruptedException _) {
                LOG.atDebug().addKeyValue("node", kubelet.name()).log("scraping stopped");
            }
        }

        private boolean scrape(long startNanos) throws InterruptedException {
            NodeSource.Kubelet node = kubelet;
            try {
                byte[] body =
                        kubelets.get(
                                node.node(), "/metrics/resource", RESPONSE_BYTES_MAX, interval);
                var scrape = Scrape.parse(new String(body, UTF_8));
                latest = new Latest(latest.usage().after(scrape, node.cores()), startNanos);
                if (failing) {
                    LOG.atInfo().addKeyValue("node", node.name()).log("kubelet scrape recovered");
                }
                failing = false;
            } catch (IOException | RuntimeException e) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (!failing) {
                    LOG.atWarn()
                            .addKeyValue("node", node.name())
                            .addKeyValue("reason", e.getMessage())
                            .log("cannot scrape the kubelet; the node has no resource metrics");
                }
                failing = true;
            }
            return !failing;
        }
    }
}
