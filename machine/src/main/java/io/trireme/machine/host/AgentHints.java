package io.trireme.machine.host;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.InformerOptions;
import io.trireme.client.informer.SharedInformers;
import io.trireme.config.admin.RejectedException;
import io.trireme.operations.OperationRoutes;
import io.trireme.operations.RunnerStarter;
import io.trireme.operations.TaskNotifier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** An agent's part in operations: it starts the runner when {@link TaskNotifier} marks its Node. */
public final class AgentHints implements EventHandler<Node> {
    private static final Logger log = LoggerFactory.getLogger(AgentHints.class);

    private final String node;
    private final ApiClient client;
    private final Path dataDirectory;

    private AgentHints(String node, ApiClient client, Path dataDirectory) {
        this.node = node;
        this.client = client;
        this.dataDirectory = dataDirectory;
    }

    /** It shares the kubelet's informer, and has no thread while nothing happens. */
    public static void follow(
            String node, ApiClient client, SharedInformers informers, Path dataDirectory) {
        informers
                .informer(Node.class, InformerOptions.fields("metadata.name=" + node))
                .addHandler(new AgentHints(node, client, dataDirectory));
    }

    @Override
    public void added(Node now) {
        if (findHint(now).isPresent()) {
            Thread.ofVirtual().name("operation-hint").start(this::startRunner);
        }
    }

    @Override
    public void updated(Node before, Node after) {
        if (!findHint(before).equals(findHint(after))) {
            added(after);
        }
    }

    @Override
    public void deleted(Node last) {}

    private static Optional<String> findHint(Node node) {
        return Optional.ofNullable(node.getMetadata().getAnnotations())
                .map(annotations -> annotations.get(TaskNotifier.ANNOTATION));
    }

    /** The hint is repeated, so a failure is not. */
    private void startRunner() {
        try {
            RunnerStarter starter = RunnerStarters.ofAgent(dataDirectory);
            try {
                starter.start(node);
            } catch (RejectedException e) {
                decline(e.getMessage());
            }
        } catch (IOException | RuntimeException e) {
            log.atWarn()
                    .addKeyValue("reason", e.toString())
                    .log("cannot start the runner of tasks");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void decline(String reason) throws InterruptedException {
        byte[] body =
                JsonMapper.shared().writeValueAsBytes(Map.of("machine", node, "reason", reason));
        var headers = new TreeMap<>(Map.of("content-type", "application/json"));
        int status =
                client.call(new ApiCall("POST", OperationRoutes.DECLINE, headers, body)).status();
        log.atWarn()
                .addKeyValue("reason", reason)
                .addKeyValue("status", status)
                .log("task declined");
    }
}
