package io.trireme.operations.upgrade;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.InformerOptions;
import io.trireme.config.loop.FeatureLoops;
import io.trireme.node.NodeContext;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** The loop of an agent that keeps its {@link MachineFacts} in its Node. */
public final class FactsPublisher {
    private static final Duration PERIOD = Duration.ofSeconds(5);

    private final NodeContext context;
    private final Path data;
    private final Informer<Node> nodes;

    private FactsPublisher(NodeContext context, Path data) {
        this.context = context;
        this.data = data;
        this.nodes =
                context.informers()
                        .informer(
                                Node.class,
                                InformerOptions.fields("metadata.name=" + context.nodeName()));
    }

    /** It shares the kubelet's informer. */
    public static AutoCloseable start(NodeContext context, Path data) {
        var loop =
                FeatureLoops.of(
                        "installation",
                        "cannot record the installation in the Node",
                        PERIOD,
                        new FactsPublisher(context, data)::publish);
        loop.start();
        return loop;
    }

    private Duration publish() throws IOException, InterruptedException {
        var key = ObjectKey.clusterScoped(context.nodeName());
        String facts = JsonMapper.shared().writeValueAsString(MachineFacts.read(data));
        if (nodes.find(key).filter(node -> !has(node, facts)).isPresent()) {
            var patch =
                    Map.of(
                            "metadata",
                            Map.of("annotations", Map.of(MachineFacts.ANNOTATION, facts)));
            var _ =
                    context.client()
                            .resource(Node.class)
                            .patch(key, PatchType.MERGE, JsonMapper.shared().valueToTree(patch));
        }
        return PERIOD;
    }

    private static boolean has(Node node, String facts) {
        Map<String, String> annotations = node.getMetadata().getAnnotations();
        return annotations != null && facts.equals(annotations.get(MachineFacts.ANNOTATION));
    }
}
