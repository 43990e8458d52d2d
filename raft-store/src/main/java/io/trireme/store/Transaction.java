package io.trireme.store;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Runs the then-operations if every compare holds, and the otherwise-operations if not, atomically
 * at one revision. No path through nested transactions may write a key twice.
 */
public record Transaction(List<Compare> compares, List<Operation> then, List<Operation> otherwise) {
    /**
     * The limit for each kind of operation. It is part of the log's format: members of a version
     * with a limit of 128 stop at a larger transaction.
     */
    public static final int OPERATIONS_MAX = 1_024;

    /** The maximum nesting depth of transactions. */
    public static final int DEPTH_MAX = 16;

    public Transaction {
        compares = List.copyOf(compares);
        then = List.copyOf(then);
        otherwise = List.copyOf(otherwise);
        if (compares.size() > OPERATIONS_MAX
                || then.size() > OPERATIONS_MAX
                || otherwise.size() > OPERATIONS_MAX) {
            throw new IllegalArgumentException(
                    "a transaction has at most " + OPERATIONS_MAX + " operations of a kind");
        }
        if (depth(then, otherwise) > DEPTH_MAX) {
            throw new IllegalArgumentException("transactions are nested deeper than " + DEPTH_MAX);
        }
        requireApart(then);
        requireApart(otherwise);
    }

    public static Transaction put(Bytes key, Bytes value) {
        return new Transaction(List.of(), List.of(new Operation.Put(key, value)), List.of());
    }

    public static Transaction delete(KeyRange range) {
        return new Transaction(List.of(), List.of(new Operation.Delete(range)), List.of());
    }

    /** Returns whether any branch, including those of nested transactions, puts a key. */
    public boolean mayPut() {
        return Stream.concat(then.stream(), otherwise.stream())
                .anyMatch(operation ->
                        switch (operation) {
                            case Operation.Put _ -> true;
                            case Operation.Delete _, Operation.Get _ -> false;
                            case Operation.Nested(var inner) -> inner.mayPut();
                        });
    }

    /** Returns whether no branch writes. */
    public boolean readsOnly() {
        return readOnly(then) && readOnly(otherwise);
    }

    private static boolean readOnly(List<Operation> operations) {
        for (Operation operation : operations) {
            boolean reads =
                    switch (operation) {
                        case Operation.Get _ -> true;
                        case Operation.Put _, Operation.Delete _ -> false;
                        case Operation.Nested(var inner) -> inner.readsOnly();
                    };
            if (!reads) {
                return false;
            }
        }
        return true;
    }

    /** Rejects operations that would write the same key twice. */
    private static void requireApart(List<Operation> operations) {
        // One operation cannot conflict with itself, and a nested transaction has been checked.
        if (operations.size() > 1) {
            Writes.of(operations);
        }
    }

    private static int depth(List<Operation> then, List<Operation> otherwise) {
        int deepest = 0;
        for (List<Operation> operations : List.of(then, otherwise)) {
            for (Operation operation : operations) {
                if (operation instanceof Operation.Nested(var inner)) {
                    deepest = Math.max(deepest, depth(inner.then(), inner.otherwise()));
                }
            }
        }
        return deepest + 1;
    }

    /** The writes of operations that may run together. */
    private record Writes(TreeSet<Bytes> puts, List<KeyRange> deletes) {
        /** Rejects operations that would write the same key twice. */
        static Writes of(List<Operation> operations) {
            var all = new Writes(new TreeSet<>(), new ArrayList<>());
            for (Operation operation : operations) {
                switch (operation) {
                    case Operation.Put(var key, _, _) ->
                            all.add(new Writes(single(key), List.of()));
                    case Operation.Delete(var range, _) -> all.deletes.add(all.requireApart(range));
                    case Operation.Get _ -> {}
                    case Operation.Nested(var inner) -> {
                        // Only one of its branches runs, but with each of our own operations.
                        Writes then = of(inner.then());
                        Writes otherwise = of(inner.otherwise());
                        all.requireApart(then);
                        all.requireApart(otherwise);
                        all.puts.addAll(then.puts);
                        all.puts.addAll(otherwise.puts);
                        all.deletes.addAll(then.deletes);
                        all.deletes.addAll(otherwise.deletes);
                    }
                }
            }
            return all;
        }

        private static TreeSet<Bytes> single(Bytes key) {
            return new TreeSet<>(List.of(key));
        }

        private void add(Writes other) {
            requireApart(other);
            puts.addAll(other.puts);
            deletes.addAll(other.deletes);
        }

        private void requireApart(Writes other) {
            for (Bytes key : other.puts) {
                if (puts.contains(key)) {
                    throw new DuplicateKeyException("a transaction writes a key twice");
                }
                for (KeyRange range : deletes) {
                    if (range.contains(key)) {
                        throw new DuplicateKeyException("a transaction writes and deletes a key");
                    }
                }
            }
            other.deletes.forEach(this::requireApart);
        }

        private KeyRange requireApart(KeyRange range) {
            Bytes first = puts.ceiling(range.start());
            if (first != null && range.contains(first)) {
                throw new DuplicateKeyException("a transaction writes and deletes a key");
            }
            return range;
        }
    }
}
