package io.trireme.chaos.run;

import io.trireme.chaos.scenario.Scenario;
import io.trireme.chaos.targets.Action;
import io.trireme.chaos.targets.CommandTarget;
import io.trireme.chaos.targets.Target;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The scenarios of a run.
 *
 * @param names those on the command line; empty for all that apply
 */
public record Selection(List<Scenario> catalogue, List<String> names) {
    private static final int MAINTENANCE_LEVEL = 6;

    /**
     * @throws IllegalArgumentException if a name is unknown
     */
    public Selection {
        catalogue = List.copyOf(catalogue);
        names = List.copyOf(names);
        List<String> known = catalogue.stream().map(Scenario::name).toList();
        for (String name : names) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException(
                        "there is no scenario \"%s\", only: %s"
                                .formatted(name, String.join(", ", known)));
            }
        }
    }

    boolean includes(Scenario scenario) {
        return names.isEmpty() || names.contains(scenario.name());
    }

    /** The selected scenarios and the others of their levels, without which none is proven. */
    List<Scenario> reported() {
        List<OptionalInt> levels =
                catalogue.stream()
                        .filter(this::includes)
                        .map(Scenario::level)
                        .filter(OptionalInt::isPresent)
                        .toList();
        return catalogue.stream()
                .filter(scenario -> includes(scenario) || levels.contains(scenario.level()))
                .toList();
    }

    /**
     * What a target lacks for a scenario. Maintenance is slow and changes a cluster for good, so it
     * runs unasked only where it can complete the levels.
     */
    Optional<String> needs(Scenario scenario, Target target) {
        boolean unreachable =
                names.isEmpty()
                        && scenario.level().equals(OptionalInt.of(MAINTENANCE_LEVEL))
                        && catalogue.stream()
                                .anyMatch(lower ->
                                        lower.level().orElse(MAINTENANCE_LEVEL) < MAINTENANCE_LEVEL
                                                && lacks(lower, target).isPresent());
        return lacks(scenario, target)
                .or(() ->
                        Optional.of("all lower levels, or its name on the command line")
                                .filter(_ -> unreachable));
    }

    private static Optional<String> lacks(Scenario scenario, Target target) {
        return scenario.needs(target)
                .or(() ->
                        scenario.actions().stream()
                                .flatMap(action -> target.needs(action).stream())
                                .findFirst());
    }

    /**
     * A line for each selected scenario.
     *
     * @param target empty for a cluster that does not exist yet, whose abilities are unknown
     */
    public List<String> describe(Optional<Target> target) {
        var lines = new ArrayList<String>();
        for (Scenario scenario : catalogue.stream().filter(this::includes).toList()) {
            String text =
                    target.flatMap(one -> needs(scenario, one))
                            .map(what -> "(not run: needs " + what + ")")
                            .orElse(scenario.description());
            lines.add("%-20s %s".formatted(scenario.name(), text));
        }
        return lines;
    }

    /** What a run would do to a user's machines, line by line. */
    public List<String> plan(CommandTarget target) {
        var lines = new ArrayList<>(List.of("Target: " + target.description(), "", "Scenarios:"));
        describe(Optional.of(target)).forEach(line -> lines.add("  " + line));
        var actions = EnumSet.noneOf(Action.class);
        for (Scenario scenario : catalogue) {
            if (includes(scenario) && needs(scenario, target).isEmpty()) {
                actions.addAll(scenario.actions());
            }
        }
        lines.addAll(List.of("", "Commands, for one machine at a time:"));
        for (Action action : actions) {
            var servers = new LinkedHashMap<String, List<String>>();
            for (String server : target.servers()) {
                servers.computeIfAbsent(target.script(action, server), _ -> new ArrayList<>())
                        .add(server);
            }
            servers.forEach((script, names) -> {
                lines.add("  " + action.key() + " (" + String.join(", ", names) + ")");
                script.lines().forEach(line -> lines.add("      " + line));
            });
        }
        lines.addAll(
                List.of("", "The workload gets a new namespace, which is deleted afterwards."));
        return lines;
    }
}
