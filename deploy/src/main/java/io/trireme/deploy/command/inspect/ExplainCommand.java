package io.trireme.deploy.command.inspect;

import io.trireme.config.admin.AdminClient;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.scheduler.explain.Explanation;
import io.trireme.server.scheduling.ExplainRoute;
import io.trireme.server.scheduling.ExplanationText;
import io.trireme.server.scheduling.NodeLoss;
import io.trireme.server.scheduling.NodeLossText;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/** Asks a server about a pod or a node, and prints the response. */
@Command(
        name = "explain",
        description = {
            "Shows where a pod fits, or what the loss of a node would do.",
            "For a pod, node by node: its scores, or the filters that reject it and what would make it fit.",
            "For a node: the quorum, and the Services, pods and volumes that depend on it."
        },
        mixinStandardHelpOptions = true)
public final class ExplainCommand implements Callable<Integer> {
    private static final Set<String> POD_KINDS = Set.of("pod", "pods", "po");
    private static final Set<String> NODE_KINDS = Set.of("node", "nodes", "no");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final JsonMapper JSON = JsonMapper.builder().build();

    @Spec private CommandSpec spec;

    @Parameters(
            arity = "1..2",
            paramLabel = "pod NAME",
            hideParamSyntax = true,
            description = "the pod, or node NAME; pod/NAME and node/NAME work too")
    private List<String> target = List.of();

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description = "the pod's namespace (default: the kubeconfig's, or default)")
    private Optional<String> namespace = Optional.empty();

    @Mixin private ReportFormat output;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description =
                    "how many of the most promising nodes to show, 0 for all (default: ${DEFAULT-VALUE})")
    private int limit = ExplainRoute.LIMIT_DEFAULT;

    @Mixin private ClusterTarget cluster;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> words = kindAndName();
        boolean node = NODE_KINDS.contains(words.getFirst());
        String name = words.getLast();
        if (node && spec.commandLine().getParseResult().hasMatchedOption("--limit")) {
            throw new ParameterException(
                    spec.commandLine(), "--limit is for a pod, not for a node");
        }
        if (limit < 0) {
            throw new ParameterException(spec.commandLine(), "--limit must not be negative");
        }

        String path =
                node
                        ? ExplainRoute.nodeTarget(name)
                        : ExplainRoute.target(namespace.orElse(cluster.namespace()), name, limit);
        JsonNode document;
        try (var client = new AdminClient(cluster.endpoint(), TIMEOUT)) {
            document = client.get(path, JsonNode.class);
        }
        var out = spec.commandLine().getOut();
        if (output.isJson()) {
            output.print(out, document);
        } else if (node) {
            out.print(NodeLossText.of(JSON.treeToValue(document, NodeLoss.class)));
        } else {
            out.print(ExplanationText.of(JSON.treeToValue(document, Explanation.class)));
        }
        out.flush();
        return 0;
    }

    private List<String> kindAndName() {
        String[] words = String.join("/", target).split("/", -1);
        if (words.length != 2
                || !(POD_KINDS.contains(words[0]) || NODE_KINDS.contains(words[0]))
                || words[1].isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "expected pod NAME or node NAME, not \"" + String.join(" ", target) + '"');
        }
        return List.of(words);
    }
}
