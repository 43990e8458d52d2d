package io.trireme.chaostests.cluster;

import java.io.IOException;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** How often each controller has called the API, as the servers' metrics tell. */
public final class ControllerCalls {
    private static final Pattern LINE =
            Pattern.compile(
                    "rest_client_requests_total\\{name=\"([^\"]+)\",method=\"([^\"]+)\".*} (\\S+)");

    private ControllerCalls() {}

    /** The calls since the servers began, by controller; of all servers together. */
    public static NavigableMap<String, Long> of(RunningCluster cluster)
            throws IOException, InterruptedException {
        return of(cluster, _ -> true);
    }

    /** As {@link #of(RunningCluster)}, of those calls that change something. */
    public static NavigableMap<String, Long> writes(RunningCluster cluster)
            throws IOException, InterruptedException {
        return of(cluster, method -> !method.equals("GET"));
    }

    private static NavigableMap<String, Long> of(RunningCluster cluster, Predicate<String> methods)
            throws IOException, InterruptedException {
        var calls = new TreeMap<String, Long>();
        for (String server : cluster.servers()) {
            String address = cluster.apiAddress(server).toString();
            var metrics = cluster.kubectl().run("--server=" + address, "get", "--raw", "/metrics");
            LINE.matcher(metrics.requireSuccess().out())
                    .results()
                    .filter(line -> methods.test(line.group(2)))
                    .forEach(line ->
                            calls.merge(
                                    line.group(1),
                                    (long) Double.parseDouble(line.group(3)),
                                    Long::sum));
        }
        return calls;
    }
}
