package io.trireme.apiserver.registry.connect;

import io.trireme.api.kinds.Fields;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.registry.object.Failures;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/**
 * What a connection is asked for with, as the object that admission sees: {@code PodExecOptions}.
 */
public final class ConnectOptions {
    private static final List<String> FLAGS = List.of("stdin", "stdout", "stderr", "tty");

    private ConnectOptions() {}

    /**
     * @param info of a request that {@link Connects} serves, but for logs, which are only read
     */
    public static ObjectNode of(RequestInfo info, QueryParameters query) {
        return switch (info.subresource()) {
            case "exec" -> {
                var options = terminal("PodExecOptions", query);
                query.all("command").forEach(options.putArray("command")::add);
                yield options;
            }
            case "attach" -> terminal("PodAttachOptions", query);
            case "portforward" -> {
                var options = options("PodPortForwardOptions");
                for (String ports : query.all("ports")) {
                    for (String port : ports.split(",", -1)) {
                        options.withArrayProperty("ports").add(GoNumbers.parsePort(port));
                    }
                }
                yield options;
            }
            case String _ -> {
                String kind =
                        switch (info.resource()) {
                            case "nodes" -> "NodeProxyOptions";
                            case "services" -> "ServiceProxyOptions";
                            case String _ -> "PodProxyOptions";
                        };
                yield options(kind).put("path", ProxyPath.of(info).path());
            }
        };
    }

    /**
     * The request with the query that mutated options stand for.
     *
     * @throws io.trireme.api.status.ApiStatusException 501 if a proxy's path was changed
     */
    public static ApiRequest applyTo(ApiRequest request, RequestInfo info, ObjectNode options) {
        if (info.subresource().equals("proxy")) {
            if (!options.path("path").asString("").equals(ProxyPath.of(info).path())) {
                throw Failures.notImplemented(
                        "admission may not change the path of a proxy request");
            }
            return request;
        }
        var query = new KubeletQuery();
        FLAGS.forEach(flag -> query.flag(flag, Fields.flag(options, flag)));
        if (!Fields.empty(options, "container")) {
            query.add("container", Fields.text(options, "container"));
        }
        for (String list : List.of("command", "ports")) {
            options.path(list).forEach(value -> query.add(list, value.asString("")));
        }
        return new ApiRequest(
                request.method(),
                request.path(),
                QueryParameters.parse(query.encoded().replaceFirst("^\\?", "")),
                request.headers(),
                request.body(),
                request.clientCertificate(),
                request.remoteAddress(),
                request.stream());
    }

    private static ObjectNode options(String kind) {
        return JsonNodeFactory.instance.objectNode().put("kind", kind).put("apiVersion", "v1");
    }

    private static ObjectNode terminal(String kind, QueryParameters query) {
        var options = options(kind);
        FLAGS.stream().filter(query::flag).forEach(flag -> options.put(flag, true));
        query.first("container").ifPresent(name -> options.put("container", name));
        return options;
    }
}
