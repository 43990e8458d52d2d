package io.trireme.deploy.life;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.check.Observation.OperationResult;
import io.trireme.chaos.life.plan.Round;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * A part of the product in the simulation: its steps, its share of each server, and its
 * observations.
 */
public interface Feature {
    default List<Step> steps() {
        return List.of();
    }

    /** Adds keys to a new machine's server.yaml. */
    default void configure(Machine machine, Map<String, String> settings) throws IOException {}

    /** Runs in each server's process, before its API opens. */
    default void start(ServerProcess server) throws IOException, InterruptedException {}

    /** Runs before the steps of a round are prepared. */
    default void begin(Round round) {}

    /** Does what the manual tells an administrator to do. It is repeated while a round settles. */
    default void repair() throws IOException, InterruptedException {}

    /**
     * The state of what the feature changes. A round waits until each has ended alike on all
     * members.
     */
    default List<OperationResult> results() throws IOException, InterruptedException {
        return List.of();
    }

    /** Adds observations after a round has settled. */
    default void observe() throws IOException, InterruptedException {}
}
