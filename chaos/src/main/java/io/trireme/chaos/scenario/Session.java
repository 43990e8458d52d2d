package io.trireme.chaos.scenario;

import io.trireme.chaos.targets.Cleanup;
import io.trireme.chaos.targets.ClusterApi;
import io.trireme.chaos.targets.Launcher;
import io.trireme.chaos.targets.Target;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * The parts that all scenarios of a run share.
 *
 * @param namespace the run's own; it exists
 * @param recoveryTimeout how long the cluster may take to serve again, or to become whole
 * @param progress receives lines for the user
 */
public record Session(
        Target target,
        ClusterApi cluster,
        Launcher launcher,
        Cleanup cleanup,
        String namespace,
        long seed,
        Duration recoveryTimeout,
        Consumer<String> progress) {}
