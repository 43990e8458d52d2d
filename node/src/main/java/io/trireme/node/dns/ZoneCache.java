package io.trireme.node.dns;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The zone's answers since the last change of a Service, an EndpointSlice or the suspected nodes.
 * Unlike a cache with a time to live, it delays no change. When it is full it starts again empty.
 */
final class ZoneCache {
    /** Counts answers and their records; about 2 MiB. */
    private static final long SIZE_MAX = 8192;

    private final ClusterZone zone;
    private final ServiceDirectory directory;
    private final RandomGenerator random;
    private final Map<Question, Answer> answers = new HashMap<>();
    private List<Object> versions = List.of();
    private long size;

    ZoneCache(ClusterDnsConfig config, ServiceDirectory directory, RandomGenerator seed) {
        this.zone = new ClusterZone(config, directory);
        this.directory = directory;
        this.random = new SplittableRandom(seed.nextLong());
    }

    /** Like {@link ClusterZone#lookUp}, but the records start at a random one. */
    Optional<Answer> lookUp(Question question) {
        List<Object> current = directory.version();
        if (size > SIZE_MAX || !current.equals(versions)) {
            answers.clear();
            versions = current;
            size = 0;
        }
        Answer answer = answers.get(question);
        if (answer == null) {
            Optional<Answer> found = zone.lookUp(question);
            if (found.isEmpty()) {
                return found;
            }
            answer = found.get();
            answers.put(question, answer);
            size += 1 + answer.records().size() + answer.additional().size();
        }
        return Optional.of(rotated(answer));
    }

    /** Most clients use the first address, and a truncated response holds only the first ones. */
    private Answer rotated(Answer answer) {
        if (answer.records().size() < 2) {
            return answer;
        }
        var records = new ArrayList<>(answer.records());
        Collections.rotate(records, random.nextInt(records.size()));
        return new Answer(
                answer.code(), answer.flags(), records, answer.authority(), answer.additional());
    }
}
