package io.trireme.chaos.scenario;

import io.trireme.chaos.targets.Action;
import io.trireme.chaos.targets.Target;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** A test of one promise of high availability. */
public interface Scenario {
    /** The name on the command line; a DNS label, because it begins the names of objects. */
    String name();

    /** Empty if no level depends on the scenario. */
    OptionalInt level();

    /** One sentence on what the scenario does. */
    String description();

    /** Everything that it may do to a server. It is not run on a target that lacks one of them. */
    List<Action> actions();

    /** What a target lacks besides the actions, such as "three servers". */
    default Optional<String> needs(Target target) {
        return Optional.empty();
    }

    /**
     * Runs on a whole cluster under load. The caller then heals what is left, waits until the
     * cluster is whole, and checks the history.
     *
     * @throws ScenarioFailure if the cluster broke a promise
     * @throws io.trireme.chaos.targets.NotRunException if the test itself did not work
     */
    void run(ScenarioContext context) throws IOException, InterruptedException;

    /** For {@link #needs}: a quorum that survives the loss of a server. */
    static Optional<String> threeServers(Target target) {
        return target.servers().size() < 3 ? Optional.of("three servers") : Optional.empty();
    }
}
