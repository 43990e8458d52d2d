package io.trireme.node.liveness;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.names.SuspicionReport;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.informer.Informer;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.NodeContext;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The writer of this node's {@link SuspicionReport}. Without a suspect it writes nothing. */
final class SuspicionReporter {
    private static final Duration RETRY = Duration.ofMillis(500);

    private final NodeContext context;
    private final Informer<Node> nodes;
    private final ObjectKey key;
    private final Wakeup wakeup = new Wakeup();
    private volatile List<String> suspects = List.of();

    /** Whether the Node may have a report that the cache does not show yet. */
    private boolean written;

    SuspicionReporter(NodeContext context, Informer<Node> nodes) {
        this.context = context;
        this.nodes = nodes;
        this.key = ObjectKey.clusterScoped(context.nodeName());
    }

    /** Called by one other thread. It does not block. */
    void report(List<String> names) {
        if (!names.equals(suspects)) {
            suspects = names;
            wakeup.signal();
        }
    }

    void run() throws InterruptedException {
        BackgroundLoop.repeat(this::sync, RETRY, wakeup);
    }

    /** Returns the time until the next renewal. */
    Duration sync() throws InterruptedException {
        var report = new SuspicionReport(suspects, context.clock().instant().toString());
        if (!report.nodes().isEmpty() || written || isInCache()) {
            written = true;
            Node _ =
                    context.client()
                            .resource(Node.class)
                            .patch(
                                    key,
                                    PatchType.MERGE,
                                    Map.of("metadata", Map.of("annotations", report.patch())));
            written = !report.nodes().isEmpty();
        }
        return SuspicionReport.RENEWAL;
    }

    /** An agent that exited may have left a report behind. */
    private boolean isInCache() {
        return nodes.find(key)
                .map(node -> SuspicionReport.of(node.getMetadata().getAnnotations()))
                .filter(report -> !report.nodes().isEmpty())
                .isPresent();
    }
}
