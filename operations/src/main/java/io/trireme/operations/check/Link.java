package io.trireme.operations.check;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The result of a probe from a pod on one node to a pod on another. */
record Link(String from, String to, Optional<String> failure) {
    /**
     * The result for each node with a link. A failure counts against both ends, unless only one of
     * them has a link that works: then it counts against the other.
     */
    static Map<String, Optional<String>> byNode(List<Link> links) {
        var results = new TreeMap<String, Optional<String>>();
        links.stream()
                .filter(link -> link.failure.isEmpty())
                .flatMap(Link::ends)
                .forEach(node -> results.put(node, Optional.empty()));
        Set<String> working = Set.copyOf(results.keySet());
        for (Link link : links) {
            if (link.failure.isPresent()) {
                boolean undecided = link.ends().allMatch(working::contains);
                String observed =
                        "from %s to %s: %s".formatted(link.from, link.to, link.failure.get());
                link.ends()
                        .filter(node -> undecided || !working.contains(node))
                        .forEach(node -> results.put(node, Optional.of(observed)));
            }
        }
        return results;
    }

    private Stream<String> ends() {
        return Stream.of(from, to);
    }
}
