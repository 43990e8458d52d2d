package io.trireme.chaostests.clients;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.ControllerCalls;
import io.trireme.chaostests.cluster.RunningCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Bad input that stays keeps no controller busy: with all of it in the cluster nobody changes
 * anything for two minutes, and the servers' metrics tell how often controllers called the API.
 * Prints the counts as a table. {@code -Dflows=bad-quota} runs one flow.
 */
@ClientTest
@Tag("chaos")
final class HotLoopIT {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    /** The controllers move to another server a minute after the start, which this includes. */
    private static final int MINUTES = 2;

    /** Of one controller in the minute; a loop that waits for nothing makes thousands. */
    private static final long CALLS_MAX = 120;

    @Test
    void controllersComeToRest(RunningCluster cluster) throws Exception {
        var plays = new TreeMap<String, FlowPlay>();
        var workspaces = new ArrayList<Workspace>();
        try {
            for (String name : FlowPlay.names(System.getProperty("flows", "bad-"))) {
                workspaces.add(Workspace.open(cluster, "hot-" + name.replace(".txt", "")));
                plays.put(name, FlowPlay.of(name, workspaces.getLast()));
                plays.get(name).steps();
            }

            NavigableMap<String, Long> before = ControllerCalls.of(cluster);
            for (int minute = 1; minute <= MINUTES; minute++) {
                NavigableMap<String, Long> after =
                        await().pollDelay(MINUTE)
                                .atMost(MINUTE.multipliedBy(2))
                                .until(() -> ControllerCalls.of(cluster), _ -> true);
                assertTrue(
                        after.containsKey("namespace-controller"),
                        "the metrics count calls: " + after);
                NavigableMap<String, Long> calls = between(before, after);
                print(plays.keySet(), calls);
                assertTrue(
                        calls.values().stream().allMatch(count -> count <= CALLS_MAX),
                        "minute " + minute + ": " + calls);
                before = after;
            }
            for (FlowPlay play : plays.values()) {
                play.clearing();
            }
        } finally {
            workspaces.forEach(Workspace::close);
        }
    }

    private static void print(Set<String> flows, NavigableMap<String, Long> calls) {
        System.out.println("Calls of each controller in the minute, with " + flows);
        System.out.println("| controller | calls |");
        System.out.println("|---|---|");
        calls.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .forEach(one -> System.out.printf("| `%s` | %d |%n", one.getKey(), one.getValue()));
        System.out.println("| all others | 0 |");
    }

    /** The controllers that called, and how often. */
    private static NavigableMap<String, Long> between(
            NavigableMap<String, Long> before, NavigableMap<String, Long> after) {
        var calls = new TreeMap<>(after);
        before.forEach((name, count) -> calls.merge(name, -count, Long::sum));
        calls.values().removeIf(count -> count == 0);
        return calls;
    }
}
