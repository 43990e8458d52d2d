package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What of one recording is known to differ, each with its reason. A file of {@code
 * known-differences} has a line for each reason, {@code 17.7#5f3a9c01 17.9#0b6e4d22: why}; with a
 * {@link Kind}'s words before the numbers. Behind a number stands the {@link AnswerPrint} of what
 * is answered instead, so that another difference is noticed. Everything else is equal.
 *
 * <p>A "sometimes" line is followed by indented regular expressions. The result must be equal, or
 * each of its differences must match one of them.
 */
public final class KnownDifferences {
    /**
     * Whether the lists of differences and docs/development/recorded-responses.md are to be written
     * anew.
     */
    public static final boolean REWRITE = System.getProperty("golden.rewrite") != null;

    private static final Path FOLDER = Path.of("src/test/resources/known-differences");

    /** Stands where somebody has to say why; the test refuses it. */
    private static final String NO_REASON = "?";

    private final Path file;
    private final List<Difference> differences;

    private KnownDifferences(Path file, List<Difference> differences) {
        this.file = file;
        this.differences = List.copyOf(differences);
    }

    /** What becomes of what is listed. */
    public enum Kind {
        DIFFERS(""),
        /** It cannot be replayed. */
        PASSED_OVER("passed over "),
        /** Chance decides, in Kubernetes too. */
        SOMETIMES("sometimes ");

        private final String words;

        Kind(String words) {
            this.words = words;
        }

        public String words() {
            return words;
        }

        private boolean allows(ReplayOutcome outcome) {
            return switch (outcome) {
                case ReplayOutcome.Equal _ -> this == SOMETIMES;
                case ReplayOutcome.Different _ -> this != PASSED_OVER;
                case ReplayOutcome.PassedOver _ -> this == PASSED_OVER;
            };
        }

        private static Kind of(String line) {
            return line.startsWith(PASSED_OVER.words)
                    ? PASSED_OVER
                    : line.startsWith(SOMETIMES.words) ? SOMETIMES : DIFFERS;
        }
    }

    /**
     * @param numbers of requests, as {@link Transcript.Exchange#title()} has them, or other names
     *     without a space
     * @param prints of the answers, by number; none where each run answers otherwise
     * @param allowed for {@link Kind#SOMETIMES}, patterns of the differences that may occur
     */
    public record Difference(
            List<String> numbers,
            Map<String, String> prints,
            Kind kind,
            String reason,
            List<String> allowed) {
        public Difference {
            allowed = List.copyOf(allowed);
            numbers = List.copyOf(numbers);
            prints = Map.copyOf(prints);
        }

        /** The same of some of the numbers. */
        private Difference of(List<String> some) {
            return new Difference(some, prints, kind, reason, allowed);
        }

        /** The same with what is answered now. */
        private Difference withAnswers(Map<String, ReplayOutcome> outcomes) {
            var present = new TreeMap<String, String>();
            for (String number : numbers) {
                String print = kind == Kind.DIFFERS ? print(outcomes.get(number)) : "";
                if (!print.isEmpty()) {
                    present.put(number, print);
                }
            }
            return new Difference(numbers, present, kind, reason, allowed);
        }

        private boolean allows(ReplayOutcome outcome) {
            if (kind == Kind.SOMETIMES && outcome instanceof ReplayOutcome.Different(var why, _)) {
                return why.lines().allMatch(line -> allowed.stream().anyMatch(line::matches));
            }
            return kind.allows(outcome);
        }

        /** Reads a line with its indented patterns. */
        static Difference parse(String text) {
            String line = text.lines().findFirst().orElseThrow();
            int colon = line.indexOf(": ");
            if (colon < 0) {
                throw new IllegalArgumentException("no reason in: " + line);
            }
            var kind = Kind.of(line);
            var numbers = new ArrayList<String>();
            var prints = new TreeMap<String, String>();
            for (String entry : line.substring(kind.words.length(), colon).split(" ", -1)) {
                int hash = entry.indexOf('#');
                String number = hash < 0 ? entry : entry.substring(0, hash);
                numbers.add(number);
                if (hash >= 0) {
                    prints.put(number, entry.substring(hash + 1));
                }
            }
            return new Difference(
                    numbers,
                    prints,
                    kind,
                    line.substring(colon + 2),
                    text.lines().skip(1).map(String::strip).toList());
        }

        @Override
        public String toString() {
            var entries =
                    numbers.stream()
                            .map(one -> prints.containsKey(one) ? one + "#" + prints.get(one) : one)
                            .toList();
            var text = new StringBuilder(kind.words + String.join(" ", entries) + ": " + reason);
            allowed.forEach(pattern -> text.append("\n    ").append(pattern));
            return text.toString();
        }
    }

    public static KnownDifferences read(String topic) throws IOException {
        var file = FOLDER.resolve(topic + ".txt");
        String text = Files.exists(file) ? Files.readString(file) : "";
        return new KnownDifferences(
                file,
                Stream.of(text.split("\n(?! )", -1))
                        .filter(entry -> !entry.isBlank())
                        .map(Difference::parse)
                        .toList());
    }

    /** Those whose numbers begin so, for a part of a recording. */
    public KnownDifferences beginningWith(String prefix) {
        var some = new ArrayList<Difference>();
        for (var one : differences) {
            var numbers = one.numbers().stream().filter(n -> n.startsWith(prefix)).toList();
            if (!numbers.isEmpty()) {
                some.add(one.of(numbers));
            }
        }
        return new KnownDifferences(file, some);
    }

    public List<Difference> all() {
        return differences;
    }

    public Optional<Difference> of(String number) {
        return differences.stream().filter(one -> one.numbers().contains(number)).findFirst();
    }

    int count(Kind kind) {
        return differences.stream()
                .filter(one -> one.kind() == kind)
                .mapToInt(one -> one.numbers().size())
                .sum();
    }

    /** Prints the share that is equal, and fails for each difference that is not as listed. */
    public void judge(String what, Map<String, ReplayOutcome> outcomes) throws IOException {
        long passedOver =
                outcomes.values().stream()
                        .filter(ReplayOutcome.PassedOver.class::isInstance)
                        .count();
        long equal =
                outcomes.values().stream().filter(ReplayOutcome.Equal.class::isInstance).count();
        System.out.printf(
                "replay %s: %d of %d equal, %d passed over%n",
                what, equal, outcomes.size() - passedOver, passedOver);
        if (REWRITE) {
            rewrite(outcomes);
        } else {
            assertEquals("", String.join("\n", complaints(outcomes)));
        }
    }

    /**
     * What does not fit together: something that differs and is not listed, something that is
     * listed and does not differ, a reason that is missing.
     */
    public List<String> complaints(Map<String, ReplayOutcome> outcomes) {
        var complaints = new ArrayList<String>();
        outcomes.forEach(
                (number, outcome) -> complaint(number, outcome).ifPresent(complaints::add));
        for (var difference : differences) {
            for (String number : difference.numbers()) {
                if (!outcomes.containsKey(number) && difference.kind() != Kind.SOMETIMES) {
                    complaints.add(number + " is listed and is not there");
                }
            }
            if (difference.reason().equals(NO_REASON)) {
                complaints.add(difference.numbers() + " differ for no reason");
            }
        }
        return complaints;
    }

    boolean isExpected(String number, ReplayOutcome outcome) {
        return of(number)
                .map(one -> one.allows(outcome))
                .orElse(outcome instanceof ReplayOutcome.Equal);
    }

    /** Whether a known difference is still the one that it was. */
    private boolean isAsNoted(String number, ReplayOutcome outcome) {
        String print = print(outcome);
        return print.isEmpty()
                || of(number)
                        .filter(one -> one.kind() == Kind.DIFFERS)
                        .map(one -> print.equals(one.prints().get(number)))
                        .orElse(true);
    }

    private static String print(ReplayOutcome outcome) {
        return outcome instanceof ReplayOutcome.Different(_, var print) ? print : "";
    }

    private Optional<String> complaint(String number, ReplayOutcome outcome) {
        if (isExpected(number, outcome)) {
            return isAsNoted(number, outcome)
                    ? Optional.empty()
                    : Optional.of(
                            number
                                    + " differs, as is known, and otherwise than before; if that is"
                                    + " right, -Dgolden.rewrite notes it: "
                                    + outcome);
        }
        return Optional.of(
                switch (outcome) {
                    case ReplayOutcome.Equal _ -> number + " is equal now; take it out of " + file;
                    case ReplayOutcome.Different(var why, _) -> number + " differs: " + why;
                    case ReplayOutcome.PassedOver(var why) -> number + " is passed over: " + why;
                });
    }

    /**
     * Takes out what became equal and notes what is answered now; what differs anew stands at the
     * end and waits for a reason.
     */
    public void rewrite(Map<String, ReplayOutcome> outcomes) throws IOException {
        var lines = new ArrayList<String>();
        for (var difference : differences) {
            var numbers =
                    difference.numbers().stream()
                            .filter(number -> isStill(difference, outcomes.get(number)))
                            .toList();
            if (!numbers.isEmpty()) {
                lines.add(difference.of(numbers).withAnswers(outcomes).toString());
            }
        }
        var unexplained = new TreeMap<Kind, TreeSet<String>>();
        outcomes.forEach((number, outcome) -> {
            if (!(outcome instanceof ReplayOutcome.Equal) && !isExpected(number, outcome)) {
                unexplained
                        .computeIfAbsent(
                                outcome instanceof ReplayOutcome.PassedOver
                                        ? Kind.PASSED_OVER
                                        : Kind.DIFFERS,
                                _ -> new TreeSet<>())
                        .add(number);
            }
        });
        unexplained.forEach((kind, numbers) ->
                lines.add(
                        new Difference(List.copyOf(numbers), Map.of(), kind, NO_REASON, List.of())
                                .withAnswers(outcomes)
                                .toString()));
        if (lines.isEmpty()) {
            Files.deleteIfExists(file);
        } else {
            Files.createDirectories(FOLDER);
            Files.writeString(file, String.join("\n", lines) + "\n");
        }
    }

    private static boolean isStill(Difference difference, ReplayOutcome outcome) {
        return difference.kind() == Kind.SOMETIMES
                || (outcome != null && difference.kind().allows(outcome));
    }
}
