package io.trireme.operations.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.config.HostPort;

import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A set of calls to the functions of {@code probes.sh}, which run in a pod at the same time. */
final class Probes {
    private final Map<Check, String> calls = new EnumMap<>(Check.class);

    Probes add(Check check, String function, Object... arguments) {
        calls.put(
                check,
                Stream.of(arguments)
                        .map(String::valueOf)
                        .collect(Collectors.joining(" ", check.id() + " " + function + " ", "")));
        return this;
    }

    /** Expects the server pod's response at an address. */
    Probes fetch(Check check, String host, int port, Pod server) {
        return add(check, "fetch", new HostPort(host, port), server.getMetadata().getName());
    }

    List<String> command(Duration retries) throws IOException {
        String script = Resources.toString(Resources.getResource(Probes.class, "probes.sh"), UTF_8);
        return Stream.concat(
                        Stream.of("sh", "-c", script, "probes", Long.toString(retries.toSeconds())),
                        calls.values().stream())
                .toList();
    }

    /**
     * The failure of each probe, or empty if it passed. A probe that could not be tried has no
     * entry.
     */
    Map<Check, Optional<String>> parse(String output) {
        var results = new EnumMap<Check, Optional<String>>(Check.class);
        for (Check check : calls.keySet()) {
            String prefix = check.id() + " ";
            String result =
                    output.lines()
                            .filter(line -> line.startsWith(prefix))
                            .map(line -> line.substring(prefix.length()))
                            .findFirst()
                            .orElse("the probe printed no result");
            if (!result.equals("skipped")) {
                results.put(
                        check, result.equals("passed") ? Optional.empty() : Optional.of(result));
            }
        }
        return results;
    }
}
