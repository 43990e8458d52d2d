package io.trireme.operations.restart;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.operations.Attempt;
import io.trireme.operations.TaskFailedException;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The actions before and after a reboot. A node that somebody else has cordoned stays cordoned. */
record Cordons(Supplier<ApiClient> admin) {
    /** Written together with the cordon. Its value is the operation's id. */
    static final String ANNOTATION = "trireme.io/cordoned-for-reboot";

    /** The drain's argument with the losses that it must not cause. */
    static final String FORBIDDEN_LOSSES = "forbidden-losses";

    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final int PODS_SHOWN = 5;

    void drain(Attempt attempt) throws IOException, InterruptedException {
        ApiClient api = admin.get().withFence(attempt.fence());
        Optional<Node> node = api.resource(Node.class).find("", attempt.machine());
        if (node.isPresent() && !Boolean.TRUE.equals(node.get().getSpec().getUnschedulable())) {
            patch(api, node.get(), Optional.of(attempt.claim().operation()));
        }
        var drain = new Drain(api, attempt.machine());
        var pods = drain.podsToEvict();
        // Check again: pods may have come to this node since the plan was confirmed.
        String forbidden = attempt.claim().task().arguments().getOrDefault(FORBIDDEN_LOSSES, "");
        Optional<String> objection =
                DrainLoss.findObjection(DrainLoss.victims(DrainLoss.parse(forbidden), pods));
        if (objection.isPresent()) {
            throw new TaskFailedException(objection.get());
        }
        for (var left = drain.evictRemaining(pods);
                !left.isEmpty();
                left = drain.evictRemaining(pods)) {
            attempt.report(describe(left));
            Thread.sleep(PAUSE);
        }
    }

    private static String describe(List<String> left) {
        int more = left.size() - PODS_SHOWN;
        return String.join("; ", left.subList(0, Math.min(left.size(), PODS_SHOWN)))
                + (more > 0 ? "; and " + more + " more" : "");
    }

    void uncordon(Attempt attempt) throws InterruptedException {
        ApiClient api = admin.get().withFence(attempt.fence());
        String operation = attempt.claim().operation();
        Optional<Node> node =
                api.resource(Node.class)
                        .find("", attempt.machine())
                        .filter(one ->
                                operation.equals(
                                        one.getMetadata().getAnnotations().get(ANNOTATION)));
        if (node.isPresent()) {
            patch(api, node.get(), Optional.empty());
        }
    }

    /** Conditional, so that a cordon by somebody else in between is not taken for ours. */
    private static void patch(ApiClient api, Node node, Optional<String> cordonedBy)
            throws InterruptedException {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("metadata")
                .put("resourceVersion", node.getMetadata().getResourceVersion())
                .putObject("annotations")
                .put(ANNOTATION, cordonedBy.orElse(null));
        patch.putObject("spec").put("unschedulable", cordonedBy.isPresent());
        var _ = api.resource(Node.class).patch(ObjectKey.of(node), PatchType.MERGE, patch);
    }
}
