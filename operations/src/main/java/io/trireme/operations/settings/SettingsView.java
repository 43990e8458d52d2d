package io.trireme.operations.settings;

import io.trireme.config.ConfigKeys;
import io.trireme.config.SettingValue;
import io.trireme.config.SettingsReport;
import io.trireme.config.report.Problem;

import tools.jackson.databind.json.JsonMapper;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The settings of all servers, side by side. Pure. Nothing that it returns has a digest.
 *
 * @param own every key of this server, for the defaults
 */
public record SettingsView(
        SortedMap<String, SettingValue> own, SortedMap<String, Optional<SettingsReport>> reports) {
    /**
     * One value of a key.
     *
     * @param overrides the value in server.yaml that is not used
     * @param variant numbers the key's different values or file contents, from 1
     */
    public record Row(
            String key,
            String value,
            String source,
            String overrides,
            int variant,
            List<String> servers) {}

    /**
     * The response of {@link SettingsRoute}.
     *
     * @param differing the cluster-wide keys on which the servers disagree
     * @param silent the servers that are unreachable or starting
     * @param problems one for each server that does not run with the cluster settings
     */
    public record Document(
            List<Row> settings,
            List<String> differing,
            List<String> silent,
            List<String> problems) {}

    Document document() {
        return new Document(
                own.keySet().stream()
                        .flatMap(key -> rows(key, Function.identity()).stream())
                        .toList(),
                differing(),
                reports.keySet().stream().filter(server -> reports.get(server).isEmpty()).toList(),
                problems());
    }

    /** For the cluster's status. */
    public List<Problem> warnings() {
        var warnings = new ArrayList<Problem>();
        String command = "trireme config diff";
        problems()
                .forEach(text ->
                        warnings.add(Problem.warning("settings-not-applied", text, command)));
        List<String> differing = differing();
        if (!differing.isEmpty()) {
            warnings.add(
                    Problem.warning(
                            "settings-differ",
                            "the servers differ in " + String.join(", ", differing),
                            command));
        }
        return warnings;
    }

    private List<String> problems() {
        return reporting().stream()
                .filter(server -> !report(server).problem().isEmpty())
                .map(server ->
                        "%s does not run with the cluster settings: %s"
                                .formatted(server, report(server).problem()))
                .toList();
    }

    private List<String> differing() {
        return own.keySet().stream()
                .filter(key -> ConfigKeys.isClusterWide(key) && variants(key).size() > 1)
                .toList();
    }

    private List<String> variants(String key) {
        return reporting().stream()
                .map(server -> value(server, key).canonical())
                .distinct()
                .toList();
    }

    private List<String> reporting() {
        return reports.keySet().stream().filter(server -> reports.get(server).isPresent()).toList();
    }

    private SettingsReport report(String server) {
        return reports.get(server).orElseThrow();
    }

    SettingValue value(String server, String key) {
        SettingValue value = report(server).values().get(key);
        return value == null ? SettingValue.ofDefault(own.get(key).preset()) : value;
    }

    boolean knows(String server, String key) {
        return !ConfigKeys.ADDED_SETTINGS.contains(key) || report(server).values().containsKey(key);
    }

    boolean isEverywhere(String key, SettingValue value) {
        return variants(key).equals(List.of(value.canonical()));
    }

    private List<Row> rows(String key, Function<SettingValue, SettingValue> change) {
        var servers = new LinkedHashMap<SettingValue, List<String>>();
        reporting()
                .forEach(server ->
                        servers.computeIfAbsent(
                                        change.apply(value(server, key)), _ -> new ArrayList<>())
                                .add(server));
        List<String> variants = variants(key);
        var rows = new ArrayList<Row>();
        servers.forEach((value, names) ->
                rows.add(
                        new Row(
                                key,
                                value.text(),
                                value.source(),
                                value.hidden(),
                                variants.indexOf(value.canonical()) + 1,
                                names)));
        return rows;
    }

    /** A key's values and sources, for a sentence. */
    String describe(String key) {
        return describe(rows(key, Function.identity()));
    }

    String describeWithoutClusterSetting(String key) {
        return describe(rows(key, SettingsView::withoutClusterSetting));
    }

    private static SettingValue withoutClusterSetting(SettingValue value) {
        if (!value.source().equals(SettingValue.CLUSTER)) {
            return value;
        }
        return value.hidden().isEmpty()
                ? SettingValue.ofDefault(value.preset())
                : new SettingValue(value.hidden(), "", SettingValue.FILE, "", value.preset());
    }

    private static String describe(List<Row> rows) {
        return rows.stream()
                .map(row ->
                        (row.value().isEmpty()
                                        ? "unset"
                                        : "%s (%s)".formatted(shown(row.value()), row.source()))
                                + (rows.size() > 1
                                        ? " on " + String.join(", ", row.servers())
                                        : ""))
                .collect(Collectors.joining("; "));
    }

    /** A value on one line: quoted as in JSON if it has blanks, quotes or control characters. */
    public static String shown(String value) {
        return value.matches("[^\\s\\p{C}\"]+")
                ? value
                : JsonMapper.shared().writeValueAsString(value);
    }
}
