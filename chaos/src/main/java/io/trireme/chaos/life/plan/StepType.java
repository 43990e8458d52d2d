package io.trireme.chaos.life.plan;

import java.util.List;
import java.util.Optional;

/**
 * Something that can happen to a cluster.
 *
 * @param name in kebab-case; saved plans and reports contain it, so it never changes
 * @param serversMin the smallest cluster in which the step is possible
 * @param claims two steps with a common claim never share a round
 */
public record StepType(
        String name, Kind kind, int serversMin, Reach reach, Stage stage, List<Claim> claims) {
    public enum Kind {
        OPERATION,
        FAULT,
        ACCIDENT
    }

    /** The servers that a step may hit. */
    public enum Reach {
        /** The step has no target. */
        CLUSTER,
        ONE,
        /** One server, a majority, or all. */
        MANY
    }

    /** The part of a life in which a step is possible. */
    public enum Stage {
        ANY,
        BEFORE_UPGRADE,
        UPGRADE
    }

    /** Something that only one step can use at a time. */
    public record Claim(String reason) {}

    public StepType {
        claims = List.copyOf(claims);
    }

    public static StepType of(String name, Kind kind, Reach reach, Claim... claims) {
        return new StepType(name, kind, 1, reach, Stage.ANY, List.of(claims));
    }

    public StepType withServersMin(int servers) {
        return new StepType(name, kind, servers, reach, stage, claims);
    }

    public StepType withStage(Stage only) {
        return new StepType(name, kind, serversMin, reach, only, claims);
    }

    public boolean isOperation() {
        return kind == Kind.OPERATION;
    }

    /** The reason why the two steps cannot overlap, if there is one. */
    public Optional<String> findConflict(StepType other) {
        return equals(other)
                ? Optional.of("a round has each step once")
                : claims.stream().filter(other.claims::contains).map(Claim::reason).findFirst();
    }

    @Override
    public String toString() {
        return name;
    }
}
