package io.trireme.protection.importing;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Keys grouped by a reason, with all of them counted and the first ones named. */
public final class Omissions {
    private static final int KEYS_MAX = 10_000;
    private static final int REASONS_MAX = 200;

    private final SortedMap<String, Group> groups = new TreeMap<>();

    public record Group(String reason, long count, List<String> firstKeys) {}

    void add(String reason, String key) {
        String heading =
                groups.size() < REASONS_MAX || groups.containsKey(reason)
                        ? reason
                        : "other reasons";
        Group group = groups.getOrDefault(heading, new Group(heading, 0, new ArrayList<>()));
        if (group.count < KEYS_MAX) {
            group.firstKeys.add(key);
        }
        groups.put(heading, new Group(heading, group.count + 1, group.firstKeys));
    }

    List<Group> groups() {
        return List.copyOf(groups.values());
    }
}
