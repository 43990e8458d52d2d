package io.trireme.deploy.scheduling;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.GroupResource;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.client.json.ObjectCodec;
import io.trireme.scheduler.explain.Explainer;
import io.trireme.scheduler.explain.Explanation;
import io.trireme.scheduler.framework.Evaluation;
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
 * {@code GET /trireme/v1/explain/namespaces/NAMESPACE/pods/NAME}, from this server's caches. The
 * request chain has authorized the path; the caller must also be allowed to get the pod.
 */
public final class ExplainRoute implements ApiHandler {
    /** How many nodes a response details unless {@code limit} says otherwise. */
    public static final int LIMIT_DEFAULT = 10;

    private static final Pattern PATH =
            Pattern.compile("/trireme/v1/explain/namespaces/([^/]+)/pods/([^/]+)");
    private static final GroupResource PODS = new GroupResource("", "pods");
    private static final GroupResource NAMESPACES = new GroupResource("", "namespaces");
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Duration TURN_LIMIT = Duration.ofSeconds(5);

    /** An evaluation borrows the scheduling thread for at most one part in so many of its time. */
    private static final int TIME_SHARE = 5;

    private final PodEvaluator evaluator;
    private final ObjectReader objects;
    private final Authorizer authorizer;
    private final ApiHandler otherPaths;
    private final ReentrantLock turn = new ReentrantLock(true);

    /** By {@link System#nanoTime}; guarded by {@link #turn}. */
    private long nextTurnNanos = System.nanoTime();

    public ExplainRoute(
            PodEvaluator evaluator,
            ObjectReader objects,
            Authorizer authorizer,
            ApiHandler otherPaths) {
        this.evaluator = evaluator;
        this.objects = objects;
        this.authorizer = authorizer;
        this.otherPaths = otherPaths;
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

    @Override
    public ApiReply handle(ApiRequest request, RequestInfo info, User user)
            throws InterruptedException {
        var path = PATH.matcher(request.path());
        if (!path.matches()) {
            return otherPaths.handle(request, info, user);
        }
        if (!request.method().equals("GET")) {
            throw new ApiStatusException(ApiStatus.methodNotAllowed());
        }
        int limit = limit(request);
        Pod pod = requirePod(user, path.group(1), path.group(2));
        return new ApiReply.Full(
                200,
                HttpHeaders.of("Content-Type", "application/json"),
                JSON.writeValueAsBytes(explainInTurn(pod, limit)));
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

    private Pod requirePod(User user, String namespace, String name) {
        if (!authorizer
                .decide(new Attributes(user, "get", true, namespace, "", "pods", "", name, ""))
                .allowed()) {
            throw new ApiStatusException(
                    ApiStatus.forbidden(
                            PODS,
                            name,
                            "User \"%s\" cannot get resource \"pods\" in API group \"\" in the namespace \"%s\""
                                    .formatted(user.name(), namespace),
                            List.of()));
        }
        return objects.find(PODS, namespace, name)
                .map(tree -> ObjectCodec.fromTree(tree, Pod.class))
                .orElseThrow(() -> new ApiStatusException(ApiStatus.notFound(PODS, name)));
    }

    private Explanation explainInTurn(Pod pod, int limit) throws InterruptedException {
        if (!turn.tryLock(TURN_LIMIT.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new ApiStatusException(
                    ApiStatus.tooManyRequests(
                            "too many pods are being explained; try again later"));
        }
        try {
            TimeUnit.NANOSECONDS.sleep(nextTurnNanos - System.nanoTime());
            long start = System.nanoTime();
            Evaluation evaluation = evaluate(pod);
            nextTurnNanos =
                    start
                            + Math.min(
                                    TURN_LIMIT.toNanos(), TIME_SHARE * (System.nanoTime() - start));
            return new Explainer(pod, evaluation, this::namespaceLabels).explain(limit);
        } finally {
            turn.unlock();
        }
    }

    private Evaluation evaluate(Pod pod) throws InterruptedException {
        try {
            return evaluator.evaluate(pod);
        } catch (IllegalArgumentException e) {
            throw new ApiStatusException(ApiStatus.badRequest(e.getMessage()));
        } catch (IllegalStateException e) {
            throw new ApiStatusException(ApiStatus.unavailable(e.getMessage(), 1));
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
