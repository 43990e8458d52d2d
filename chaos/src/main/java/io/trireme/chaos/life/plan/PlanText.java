package io.trireme.chaos.life.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The text of a plan, which people may edit. A {@code #} begins a comment.
 *
 * <pre>
 * seed 7
 * servers 3
 * round
 *   rotate-ca at=0ms variant=12
 *   kill on=1,3 at=1500ms for=4000ms variant=3
 * </pre>
 */
public final class PlanText {
    private static final Pattern FIELD =
            Pattern.compile("on=[1-9](,[1-9]){0,8}|(at|for)=\\d{1,7}m?s|variant=\\d{1,9}");

    private final List<List<PlannedStep>> rounds = new ArrayList<>();
    private long seed;
    private int servers = 3;

    private PlanText() {}

    static String format(Plan plan) {
        var text = new StringBuilder("seed " + plan.seed() + "\nservers " + plan.servers() + "\n");
        for (Round round : plan.rounds()) {
            text.append("round\n");
            round.steps().forEach(step -> text.append("  ").append(format(step)).append('\n'));
        }
        return text.toString();
    }

    public static String format(PlannedStep step) {
        String targets =
                step.targets().stream().map(String::valueOf).collect(Collectors.joining(","));
        return step.type().name()
                + (targets.isEmpty() ? "" : " on=" + targets)
                + (" at=" + step.offset().toMillis() + "ms")
                + (step.length().isZero() ? "" : " for=" + step.length().toMillis() + "ms")
                + (" variant=" + step.variant());
    }

    /**
     * @throws IllegalArgumentException with the number of the line that is wrong
     */
    public static Plan parse(String text) {
        var parser = new PlanText();
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            try {
                parser.read(List.of(lines.get(i).replaceFirst("#.*", "").strip().split("\\s+")));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("line " + (i + 1) + ": " + e.getMessage(), e);
            }
        }
        if (parser.rounds.isEmpty()) {
            throw new IllegalArgumentException("the plan has no round");
        }
        int empty = parser.rounds.indexOf(List.<PlannedStep>of());
        require(empty < 0, "round " + (empty + 1) + " has no step");
        return new Plan(
                parser.seed, parser.servers, parser.rounds.stream().map(Round::new).toList());
    }

    private void read(List<String> words) {
        switch (words.getFirst()) {
            case "" -> {}
            case "seed" -> seed = header(words);
            case "servers" -> {
                long count = header(words);
                require(
                        Planner.SIZES.stream().anyMatch(size -> size == count),
                        "a life has 1, 3 or 5 servers");
                servers = (int) count;
            }
            case "round" -> {
                require(words.size() == 1, "each step needs a line of its own");
                rounds.add(new ArrayList<>());
            }
            default -> add(step(words));
        }
    }

    private long header(List<String> words) {
        require(rounds.isEmpty(), words.getFirst() + " belongs before the first round");
        try {
            return Long.parseLong(String.join(" ", words.subList(1, words.size())));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(words.getFirst() + " needs one whole number", e);
        }
    }

    private static PlannedStep step(List<String> words) {
        StepType type = StepTypes.require(words.getFirst());
        var fields = new HashMap<String, String>();
        for (String word : words.subList(1, words.size())) {
            require(
                    FIELD.matcher(word).matches(),
                    "'" + word + "' is not like on=1,2, at=500ms, for=4s or variant=7");
            String[] parts = word.split("=", 2);
            require(fields.put(parts[0], parts[1]) == null, parts[0] + " is given twice");
        }
        return new PlannedStep(
                type,
                Stream.ofNullable(fields.get("on"))
                        .flatMap(list -> Stream.of(list.split(",")))
                        .map(Integer::valueOf)
                        .toList(),
                duration(fields.getOrDefault("at", "0s")),
                duration(fields.getOrDefault("for", "0s")),
                Integer.parseInt(fields.getOrDefault("variant", "0")));
    }

    private static Duration duration(String text) {
        long number = Long.parseLong(text.replaceFirst("m?s", ""));
        return text.endsWith("ms") ? Duration.ofMillis(number) : Duration.ofSeconds(number);
    }

    private void add(PlannedStep step) {
        StepType type = step.type();
        require(!rounds.isEmpty(), "a line with 'round' must come before " + type);
        require(servers >= type.serversMin(), type + " needs " + type.serversMin() + " servers");
        require(
                step.targets().stream().allMatch(target -> target <= servers),
                "the last server is number " + servers);
        int targets = step.targets().size();
        switch (type.reach()) {
            case CLUSTER -> require(targets == 0, type + " takes no server");
            case ONE -> require(targets == 1, type + " needs one server, such as on=1");
            case MANY -> require(targets > 0, type + " needs servers, such as on=1,2");
        }
        for (PlannedStep other : rounds.getLast()) {
            Optional<String> conflict = type.findConflict(other.type());
            require(
                    conflict.isEmpty(),
                    type + " cannot overlap " + other.type() + ": " + conflict.orElse(""));
        }
        rounds.getLast().add(step);
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
