package io.trireme.chaos.life.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The observations of one life, by type and in the order of their arrival. */
public final class Observations {
    private final Map<Class<?>, List<Observation>> byType = new HashMap<>();

    void add(Observation observation) {
        byType.computeIfAbsent(observation.getClass(), _ -> new ArrayList<>()).add(observation);
    }

    public <T extends Observation> Stream<T> all(Class<T> type) {
        return byType.getOrDefault(type, List.of()).stream().map(type::cast);
    }

    public <T extends Observation> Optional<T> findLast(Class<T> type) {
        return Optional.ofNullable(byType.get(type)).map(List::getLast).map(type::cast);
    }
}
