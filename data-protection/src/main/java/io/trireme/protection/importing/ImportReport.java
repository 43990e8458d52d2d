package io.trireme.protection.importing;

import io.trireme.config.ShellText;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * The result of reading a source.
 *
 * @param objects the number of imported objects of each resource
 * @param skipped keys that the new cluster does not need
 * @param lost keys, fields, volumes and protective settings that cannot be imported
 */
public record ImportReport(
        String distribution,
        long revision,
        SortedMap<String, Long> objects,
        ImportedSettings settings,
        List<Omissions.Group> skipped,
        List<Omissions.Group> lost,
        List<String> warnings) {
    private static final int PRINTED_KEYS_MAX = 50;

    /** The report for a terminal. Control characters of the source's names are replaced. */
    public List<String> lines() {
        var lines = new ArrayList<String>();
        long total = objects.values().stream().mapToLong(Long::longValue).sum();
        lines.add(
                "%d objects of a %s cluster at revision %d:"
                        .formatted(total, distribution, revision));
        objects.forEach((type, count) -> lines.add("  %7d %s".formatted(count, type)));
        lines.add("Settings:");
        settings.server().forEach((key, value) -> lines.add("  " + key + ": " + value));
        options(
                lines,
                "A restore adds, for the old kubeconfigs:",
                "--tls-san=",
                settings.apiNames());
        settings.nodeApiNames()
                .forEach((node, names) ->
                        options(
                                lines,
                                "A server on the machine of "
                                        + node
                                        + " needs these names, which `init --import` adds there:",
                                "--tls-san=",
                                names));
        options(
                lines,
                "allowed-destinations needs these networks, which `init --import` adds:",
                "",
                settings.destinations());
        options(lines, "Every `init` and `join` needs:", "--agent-arg=", settings.agentArguments());
        groups(lines, "Skipped", skipped);
        groups(lines, "Cannot be imported", lost);
        warnings.forEach(warning -> lines.add("Warning: " + warning));
        return lines.stream().map(line -> line.replaceAll("\\p{Cc}", "?")).toList();
    }

    private static void options(
            List<String> lines, String title, String option, List<String> values) {
        if (!values.isEmpty()) {
            lines.add(title);
            lines.add(
                    values.stream()
                            .map(value -> ShellText.quoted(option + value))
                            .collect(Collectors.joining(" ", "  ", "")));
        }
    }

    private static void groups(List<String> lines, String title, List<Omissions.Group> groups) {
        for (var group : groups) {
            lines.add("%s (%d): %s".formatted(title, group.count(), group.reason()));
            group.firstKeys().stream()
                    .limit(PRINTED_KEYS_MAX)
                    .forEach(key -> lines.add("  " + key));
            if (group.count() > PRINTED_KEYS_MAX) {
                lines.add("  and %d more; see -o json".formatted(group.count() - PRINTED_KEYS_MAX));
            }
        }
    }
}
