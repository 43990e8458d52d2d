package io.trireme.server.scheduling;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.GroupResource;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.User;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.client.json.ObjectCodec;
import io.trireme.config.feature.Feature;
import io.trireme.scheduler.explain.Explainer;
import io.trireme.scheduler.explain.Explanation;
import io.trireme.scheduler.framework.PodEvaluator;

import tools.jackson.databind.json.JsonMapper;

import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * {@code GET /trireme/v1/explain/namespaces/NAMESPACE/pods/NAME} and {@code
 * /trireme/v1/explain/nodes/NAME}, from this server's caches. The request chain has authorized the
 * path; the caller must also be allowed to read the objects that the response is about.
 */
public final class ExplainRoute implements Feature {
    /** How many nodes a response details unless {@code limit} says otherwise. */
    public static final int LIMIT_DEFAULT = 10;

    /** The path that explains a node, without the node's name. */
    public static final String NODE_PREFIX = "/trireme/v1/explain/nodes/";

    private static final Pattern PATH =
            Pattern.compile("/trireme/v1/explain/namespaces/([^/]+)/pods/([^/]+)");
    private static final Pattern NODE_PATH = Pattern.compile(NODE_PREFIX + "([^/]+)");
    private static final GroupResource PODS = new GroupResource("", "pods");
    private static final GroupResource NAMESPACES = new GroupResource("", "namespaces");
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Duration TURN_LIMIT = Duration.ofSeconds(5);

    /** An evaluation borrows the scheduling thread for at most one part in so many of its time. */
    private static final int TIME_SHARE = 5;

    private final PodEvaluator evaluator;
    private final NodeLossExplainer losses;
    private final ObjectReader objects;
    private final Authorizer authorizer;
    private final ReentrantLock turn = new ReentrantLock(true);

    /** By {@link System#nanoTime}; guarded by {@link #turn}. */
    private long nextTurnNanos = System.nanoTime();

    public ExplainRoute(
            PodEvaluator evaluator,
            NodeLossExplainer losses,
            ObjectReader objects,
            Authorizer authorizer) {
        this.evaluator = evaluator;
        this.losses = losses;
        this.objects = objects;
        this.authorizer = authorizer;
    }

    /**
     * The path and query that explain a pod.
     *
     * @param limit how many nodes to detail; 0 for all
     */
    public static String target(String namespace, String name, int limit) {
        return "/trireme/v1/explain/namespaces/%s/pods/%s?limit=%d"
                .formatted(
                        URLEncoder.encode(namespace, UTF_8), URLEncoder.encode(name, UTF_8), limit);
    }

    /** The path that explains the loss of a node. */
    public static String nodeTarget(String name) {
        return NODE_PREFIX + URLEncoder.encode(name, UTF_8);
    }

    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) ->
                PATH.matcher(request.path()).matches()
                                || NODE_PATH.matcher(request.path()).matches()
                        ? handle(request, user)
                        : others.handle(request, info, user);
    }

    private ApiReply handle(ApiRequest request, User user) throws InterruptedException {
        var path = PATH.matcher(request.path());
        if (!request.method().equals("GET")) {
            throw new ApiStatusException(ApiStatus.methodNotAllowed());
        }
        Object explanation =
                path.matches()
                        ? explainPod(limit(request), user, path.group(1), path.group(2))
                        : explainNode(user, request.path().substring(NODE_PREFIX.length()));
        return ApiReply.json(JSON.writeValueAsBytes(explanation));
    }

    private Explanation explainPod(int limit, User user, String namespace, String name)
            throws InterruptedException {
        require(user, PODS, namespace, name);
        return inTurn(() -> {
            Pod pod = find(PODS, namespace, name, Pod.class);
            return new Explainer(pod, evaluator.evaluate(pod), this::namespaceLabels)
                    .explain(limit);
        });
    }

    private NodeLoss explainNode(User user, String name) throws InterruptedException {
        require(user, NodeLossExplainer.NODES, "", name);
        for (GroupResource resource : NodeLossExplainer.REVEALED) {
            require(user, resource, "", "");
        }
        return inTurn(() -> losses.explain(find(NodeLossExplainer.NODES, "", name, Node.class)));
    }

    private static int limit(ApiRequest request) {
        String text = request.query().first("limit").orElse(Integer.toString(LIMIT_DEFAULT));
        if (!text.matches("[0-9]{1,9}")) {
            throw new ApiStatusException(
                    ApiStatus.badRequest("limit must be a number of nodes, or 0 for all"));
        }
        int limit = Integer.parseInt(text);
        return limit == 0 ? Integer.MAX_VALUE : limit;
    }

    /** Requires {@code get} on a named object, and otherwise {@code list} in all namespaces. */
    private void require(User user, GroupResource resource, String namespace, String name) {
        String verb = name.isEmpty() ? "list" : "get";
        var attributes =
                new Attributes(
                        user,
                        verb,
                        true,
                        namespace,
                        resource.group(),
                        resource.resource(),
                        "",
                        name,
                        "");
        if (!authorizer.decide(attributes).allowed()) {
            String scope =
                    namespace.isEmpty()
                            ? "at the cluster scope"
                            : "in the namespace \"" + namespace + '"';
            throw new ApiStatusException(
                    ApiStatus.forbidden(
                            resource,
                            name,
                            "User \"%s\" cannot %s resource \"%s\" in API group \"%s\" %s"
                                    .formatted(
                                            user.name(),
                                            verb,
                                            resource.resource(),
                                            resource.group(),
                                            scope),
                            List.of()));
        }
    }

    private <T> T find(GroupResource resource, String namespace, String name, Class<T> type) {
        return objects.find(resource, namespace, name)
                .map(tree -> ObjectCodec.fromTree(tree, type))
                .orElseThrow(() -> new ApiStatusException(ApiStatus.notFound(resource, name)));
    }

    @FunctionalInterface
    private interface SchedulerCall<T> {
        T run() throws InterruptedException;
    }

    /** A call reads its objects in its turn, so that waiting callers hold none. */
    private <T> T inTurn(SchedulerCall<T> call) throws InterruptedException {
        if (!turn.tryLock(TURN_LIMIT.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new ApiStatusException(
                    ApiStatus.tooManyRequests(
                            "too many explanations are under way; try again later"));
        }
        try {
            TimeUnit.NANOSECONDS.sleep(nextTurnNanos - System.nanoTime());
            long start = System.nanoTime();
            T result = call.run();
            nextTurnNanos =
                    start
                            + Math.min(
                                    TURN_LIMIT.toNanos(), TIME_SHARE * (System.nanoTime() - start));
            return result;
        } catch (IllegalArgumentException e) {
            throw new ApiStatusException(ApiStatus.badRequest(e.getMessage()));
        } catch (IllegalStateException e) {
            throw new ApiStatusException(ApiStatus.unavailable(e.getMessage(), 1));
        } finally {
            turn.unlock();
        }
    }

    private Map<String, String> namespaceLabels(String name) {
        return objects.find(NAMESPACES, "", name).stream()
                .flatMap(namespace -> namespace.at("/metadata/labels").propertyStream())
                .collect(
                        Collectors.toMap(
                                Map.Entry::getKey, label -> label.getValue().asString("")));
    }
}
