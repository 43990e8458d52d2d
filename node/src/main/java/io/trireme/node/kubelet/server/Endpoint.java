package io.trireme.node.kubelet.server;

import java.util.Arrays;
import java.util.List;

/** The endpoints of the server, and the permissions that they need. */
enum Endpoint {
    PODS("pods", "pods", "proxy"),
    RUNNING_PODS("runningpods", "pods", "proxy"),
    HEALTHZ("healthz", "healthz", "proxy"),
    METRICS("metrics", "metrics"),
    CONTAINER_LOGS("containerLogs", "proxy"),
    EXEC("exec", "proxy"),
    ATTACH("attach", "proxy"),
    PORT_FORWARD("portForward", "proxy"),
    CONFIGZ("configz", "configz", "proxy"),
    STATS("stats", "stats"),
    NODE_LOGS("logs", "log"),
    /** The control plane decides on each transfer, and no permission replaces that. */
    IMAGES("images"),
    /** As for images. */
    VOLUMES("volumes"),
    OTHER("other", "proxy");

    private final String segment;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> subresources;

    Endpoint(String segment, String... subresources) {
        this.segment = segment;
        this.subresources = List.of(subresources);
    }

    /** Paths are not normalized: the first segment decides both permission and handler. */
    static Endpoint of(String path) {
        return Arrays.stream(values())
                .filter(one ->
                        path.equals("/" + one.segment) || path.startsWith("/" + one.segment + "/"))
                .findFirst()
                .orElse(OTHER);
    }

    String segment() {
        return segment;
    }

    /** The subresources of {@code nodes}; permission for any of them is enough (KEP-2862). */
    List<String> subresources() {
        return subresources;
    }

    /** Whether the endpoint gives a stream into a pod. */
    boolean upgrades() {
        return this == EXEC || this == ATTACH || this == PORT_FORWARD;
    }

    /**
     * The verb for authorization. A WebSocket begins with GET, but running a command is no read.
     * Unlike in Kubernetes, {@code get} on {@code nodes/proxy} is therefore not enough for it.
     */
    String verb(String method) {
        return switch (method) {
            case "GET", "HEAD" -> upgrades() ? "create" : "get";
            case "POST" -> "create";
            case "PUT" -> "update";
            case "PATCH" -> "patch";
            case "DELETE" -> "delete";
            default -> "";
        };
    }
}
