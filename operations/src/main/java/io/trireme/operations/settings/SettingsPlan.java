package io.trireme.operations.settings;

import io.trireme.config.EncryptionSettings;
import io.trireme.operations.Plan;
import io.trireme.operations.Restarts;
import io.trireme.operations.Step;
import io.trireme.operations.Task;
import io.trireme.operations.Task.Place;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The steps of a change of settings. Pure.
 *
 * @param keys those that change
 * @param live whether all of them can change without a restart
 */
public record SettingsPlan(String change, List<String> keys, boolean live, List<String> servers) {
    /** The argument of every task: the change's id. */
    public static final String CHANGE = "change";

    public static final String RESTART = "settings-restart";
    public static final String RESTART_BACK = "settings-restart-back";
    static final String CHECK = "settings-check";
    static final String APPLY = "settings-apply";
    static final String REVERT = "settings-revert";
    static final String COMMIT = "settings-commit";
    static final String KEEP = "settings-keep";

    Plan with(List<String> notes) {
        var steps = new ArrayList<Step>();
        if (!keys.isEmpty()) {
            servers.forEach(server ->
                    steps.add(
                            Step.of(
                                    "validate the settings on " + server,
                                    task(Place.SERVER, server, CHECK))));
            servers.forEach(server -> steps.add(live ? apply(server) : restart(server)));
            steps.add(
                    Step.of("commit the settings", task(Place.CLUSTER, "", COMMIT))
                            .withoutReturn());
            servers.forEach(server ->
                    steps.add(Step.of("save them on " + server, task(Place.SERVER, server, KEEP))));
        }
        return new Plan(SettingsChange.KIND, "change of " + String.join(", ", keys), steps, notes);
    }

    private Step apply(String server) {
        return Step.of(
                        "apply them on %s, without a restart".formatted(server),
                        task(Place.SERVER, server, APPLY))
                .undoneBy(task(Place.SERVER, server, REVERT));
    }

    private Step restart(String server) {
        Step step =
                Step.of("restart %s with them".formatted(server), restarting(server, RESTART))
                        .undoneBy(restarting(server, RESTART_BACK));
        // Once all servers have the new keys they encrypt with them, and need them from then on.
        return keys.contains(EncryptionSettings.PROVIDER_CONFIG) && server.equals(servers.getLast())
                ? step.withoutReturn()
                : step;
    }

    private Task restarting(String server, String action) {
        return task(Place.HOST, server, action)
                .stoppingServer()
                .withTimeout(Restarts.SERVER_TIMEOUT);
    }

    private Task task(Place place, String machine, String action) {
        return Task.of(place, machine, action, Map.of(CHANGE, change));
    }
}
