package io.trireme.protection.history;

import static io.trireme.api.text.TerminalText.printable;

import io.trireme.apiserver.registry.object.Author;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The output of {@code trireme history}. */
public final class HistoryText {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ssXXX", Locale.ROOT);

    private HistoryText() {}

    public static String of(ObjectHistory history, Instant since, ZoneId zone) {
        var text = new StringBuilder(coverage(history.archive(), since, zone));
        if (history.statusOnly() > 0) {
            text.append(
                    "Changes of only system-maintained fields left out: "
                            + history.statusOnly()
                            + ". Pass --all to see them.\n");
        } else if (history.versions().isEmpty()) {
            text.append("The object exists, and no such change is recorded.\n");
        }
        if (history.omitted() > 0) {
            text.append(
                    "Older versions left out: "
                            + history.omitted()
                            + ". Raise --limit to see more.\n");
        }
        for (var version : history.versions()) {
            text.append(
                    "\n%s  revision %s  %s%s\n"
                            .formatted(
                                    time(version.time(), zone),
                                    version.revision(),
                                    version.action(),
                                    printable(writer(version))));
            if (version.diff().isEmpty()) {
                text.append("  (no field changed)\n");
            }
            version.diff()
                    .lines()
                    .forEach(line -> text.append("  ").append(printable(line)).append('\n'));
        }
        return text.toString();
    }

    private static String writer(ObjectHistory.Version version) {
        return (version.author().equals(Author.UNKNOWN) ? "" : " by " + version.author())
                + (version.manager().isEmpty() ? "" : " with " + version.manager());
    }

    public static String of(ChangeList list, Instant since, ZoneId zone) {
        var text = new StringBuilder(coverage(list.archive(), since, zone));
        if (list.filtered()) {
            text.append("Objects whose history you may not list are left out.\n");
        }
        if (list.truncated()) {
            text.append("Only the newest are shown. Raise --limit, or name a kind or namespace.\n");
        }
        if (list.items().isEmpty()) {
            return text + "Nothing was found.\n";
        }
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("TIME", "REVISION", "CHANGE", "KIND", "NAMESPACE", "NAME", "USER"));
        for (var item : list.items()) {
            rows.add(
                    List.of(
                            time(item.time(), zone),
                            Long.toString(item.revision()),
                            item.action(),
                            item.resource(),
                            item.namespace().isEmpty() ? "-" : item.namespace(),
                            item.name(),
                            item.author().equals(Author.UNKNOWN) ? "-" : item.author().toString()));
        }
        String format =
                IntStream.range(0, rows.getFirst().size() - 1)
                        .mapToObj(column ->
                                "%-"
                                        + rows.stream()
                                                .mapToInt(row -> row.get(column).length())
                                                .max()
                                                .orElseThrow()
                                        + "s  ")
                        .collect(Collectors.joining("", "", "%s"));
        text.append('\n');
        rows.forEach(row -> text.append(printable(format.formatted(row.toArray()))).append('\n'));
        return text.toString();
    }

    private static String coverage(Coverage archive, Instant since, ZoneId zone) {
        var text =
                new StringBuilder(
                        since.isAfter(archive.since())
                                ? "Changes since " + time(since, zone) + ".\n"
                                : "Changes since "
                                        + time(archive.since(), zone)
                                        + ", when the archive begins.\n");
        archive.gaps().stream()
                .filter(gap -> gap.to().isAfter(since))
                .forEach(gap ->
                        text.append(
                                "Those from %s to %s are missing.\n"
                                        .formatted(time(gap.from(), zone), time(gap.to(), zone))));
        return text.toString();
    }

    static String time(Instant time, ZoneId zone) {
        return TIME.format(time.atZone(zone));
    }
}
