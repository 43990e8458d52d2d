package io.trireme.apiserver.registry.object;

import io.trireme.store.Compare;
import io.trireme.store.Operation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What else must hold, and happens, in the transaction that writes an object.
 *
 * @param life what ends the object's life some time after this write; empty if nothing does
 * @param author empty if the write is not worth a record
 */
public record Attached(
        List<Compare> compares,
        List<Operation> operations,
        Optional<SharedLease> life,
        Optional<Author> author) {
    public static final Attached NOTHING = new Attached(List.of(), List.of());

    public Attached(List<Compare> compares, List<Operation> operations) {
        this(compares, operations, Optional.empty(), Optional.empty());
    }

    public static Attached life(SharedLease lease) {
        return new Attached(List.of(), List.of(), Optional.of(lease), Optional.empty());
    }

    public Attached by(Optional<Author> writer) {
        return new Attached(compares, operations, life, writer);
    }

    private boolean isNothing() {
        return compares.isEmpty() && operations.isEmpty() && life.isEmpty() && author.isEmpty();
    }

    public Attached and(Attached other) {
        if (other.isNothing() || isNothing()) {
            return other.isNothing() ? this : other;
        }
        var compares = new ArrayList<>(this.compares);
        compares.addAll(other.compares);
        var operations = new ArrayList<>(this.operations);
        operations.addAll(other.operations);
        return new Attached(compares, operations, life.or(other::life), author.or(other::author));
    }
}
