package io.trireme.scheduler.core;

import io.trireme.api.cache.LruMaps;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The results of node-local plugins by node, shared among pods with the same signature. A result is
 * valid while its node's generation is the one it was computed at.
 */
final class SharedResults<T> {
    private static final int SIGNATURES_MAX = 32;

    /** The results for one signature. */
    static final class Table<T> {
        private final long[] generations;
        private final Object[] results;

        private Table(int nodeCount) {
            generations = new long[nodeCount];
            results = new Object[nodeCount];
        }

        /** Returns null if there is no valid result. */
        @SuppressWarnings("unchecked") // Only put() writes the array.
        T find(int index, long generation) {
            return index < generations.length && generations[index] == generation
                    ? (T) results[index]
                    : null;
        }

        void put(int index, long generation, T result) {
            if (index < generations.length) {
                generations[index] = generation;
                results[index] = result;
            }
        }
    }

    private final Map<List<Object>, Table<T>> tables = LruMaps.atMost(SIGNATURES_MAX);

    /** A signature's first pod gets a table that keeps nothing, so unique pods allocate none. */
    Table<T> table(List<? extends Enabled<?>> plugins, PodInfo pod, int nodeCount) {
        var signature = new ArrayList<Object>(2 * plugins.size());
        for (Enabled<?> one : plugins) {
            signature.add(one.name());
            signature.add(((Plugin.NodeLocal) one.plugin()).signature(pod));
        }
        Table<T> table = tables.get(signature);
        if (table == null || table.generations.length < nodeCount) {
            table = new Table<>(table == null ? 0 : nodeCount + nodeCount / 8);
            tables.put(signature, table);
        }
        return table;
    }
}
