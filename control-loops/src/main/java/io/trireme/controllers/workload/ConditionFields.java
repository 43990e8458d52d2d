package io.trireme.controllers.workload;

import static java.util.Objects.requireNonNull;

import io.trireme.api.pod.Timestamps;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Where conditions of a class carry what all conditions have, so that lists of them are kept alike:
 * one of each type, each in its place, with the time at which its status changed last.
 */
public record ConditionFields<C>(
        Function<C, String> type, Function<C, String> status, Function<C, String> since) {
    public ConditionFields {
        requireNonNull(type, "type");
        requireNonNull(status, "status");
        requireNonNull(since, "since");
    }

    /**
     * Since when a condition has a status, if it has it now.
     *
     * @param conditions {@code null} for none
     */
    public String since(List<C> conditions, String ofType, String wanted, Instant now) {
        return find(conditions, ofType)
                .filter(one -> wanted.equals(status.apply(one)))
                .map(since)
                .orElse(Timestamps.format(now));
    }

    /** The list with a condition in the place of the former one of its type, or last. */
    public List<C> with(List<C> conditions, C condition) {
        List<C> changed = conditions == null ? new ArrayList<>() : new ArrayList<>(conditions);
        find(conditions, type.apply(condition))
                .ifPresentOrElse(
                        former -> changed.set(changed.indexOf(former), condition),
                        () -> changed.add(condition));
        return changed;
    }

    private Optional<C> find(List<C> conditions, String ofType) {
        return conditions == null
                ? Optional.empty()
                : conditions.stream().filter(one -> ofType.equals(type.apply(one))).findFirst();
    }
}
