package io.trireme.deploy.command.change;

import io.trireme.config.ConfigKeys;
import io.trireme.config.SettingValue;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.CommandGroup;
import io.trireme.deploy.command.OperationOptions;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.deploy.command.Retry;
import io.trireme.operations.settings.SettingsChange;
import io.trireme.operations.settings.SettingsRoute;
import io.trireme.operations.settings.SettingsView;
import io.trireme.operations.settings.SettingsView.Document;
import io.trireme.operations.settings.SettingsView.Row;
import io.trireme.operations.status.StatusTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/** Shows and changes the cluster settings. */
@Command(
        name = "config",
        description = "Shows and changes the settings of all servers.",
        mixinStandardHelpOptions = true)
public final class ConfigCommand extends CommandGroup {
    @Mixin private ClusterTarget cluster;

    @Command(
            name = "get",
            description = "Prints the values that the servers run with, and where each comes from.",
            mixinStandardHelpOptions = true)
    int get(
            @Parameters(
                            paramLabel = "KEY",
                            arity = "0..*",
                            description =
                                    "the keys to print (default: the cluster-wide keys that are configured)")
                    List<String> keys,
            @Option(names = "--all", description = "also print defaults and each server's own keys")
                    boolean all,
            @Mixin ReportFormat output)
            throws IOException, InterruptedException {
        List<String> named = Objects.requireNonNullElse(keys, List.of());
        named.forEach(ConfigKeys::requireKnown);
        Document document = read();
        Predicate<String> configured =
                key ->
                        ConfigKeys.isClusterWide(key)
                                && document.settings().stream()
                                        .anyMatch(row ->
                                                row.key().equals(key)
                                                        && !row.source()
                                                                .equals(SettingValue.DEFAULT));
        print(
                document,
                named.isEmpty() ? configured.or(_ -> all) : named::contains,
                "All cluster-wide keys have their defaults.",
                output);
        return 0;
    }

    @Command(
            name = "set",
            description = {
                "Sets keys on all servers, live or by a rolling restart, and undoes that if a server does not come back.",
                "Files that the values name are read on this machine and copied to the servers."
            },
            mixinStandardHelpOptions = true)
    int set(
            @Parameters(
                            paramLabel = "KEY=VALUE",
                            arity = "1..*",
                            description = "a cluster-wide key of docs/reference/configuration.md")
                    List<String> settings,
            @Mixin OperationOptions options)
            throws IOException, InterruptedException {
        return options.run(
                cluster, SettingsChange.KIND, SettingsChange.setting(settings).parameters());
    }

    @Command(
            name = "unset",
            description =
                    "Removes cluster settings, so that each server's server.yaml or the default applies again.",
            mixinStandardHelpOptions = true)
    int unset(
            @Parameters(
                            paramLabel = "KEY",
                            arity = "1..*",
                            description = "a key that `config set` has set")
                    List<String> keys,
            @Mixin OperationOptions options)
            throws IOException, InterruptedException {
        return options.run(
                cluster, SettingsChange.KIND, SettingsChange.unsetting(keys).parameters());
    }

    @Command(
            name = "diff",
            description = {
                "Prints the cluster-wide keys whose values or files differ between the running servers.",
                "Exits with 1 if there are any, or if a server cannot be compared."
            },
            mixinStandardHelpOptions = true)
    int diff(@Mixin ReportFormat output) throws IOException, InterruptedException {
        Document document = read();
        print(document, document.differing()::contains, "No differences.", output);
        return document.differing().isEmpty()
                        && document.silent().isEmpty()
                        && document.problems().isEmpty()
                ? 0
                : 1;
    }

    private Document read() throws IOException, InterruptedException {
        try (var json = cluster.client()) {
            return Retry.call(() -> json.get(SettingsRoute.PATH, Document.class));
        }
    }

    private void print(
            Document document, Predicate<String> keys, String ifNone, ReportFormat output) {
        List<Row> rows = document.settings().stream().filter(row -> keys.test(row.key())).toList();
        if (output.isJson()) {
            output.print(
                    out(),
                    new Document(
                            rows, document.differing(), document.silent(), document.problems()));
            return;
        }
        var table = new ArrayList<List<String>>();
        table.add(List.of("KEY", "VALUE", "SOURCE", "SERVERS"));
        rows.forEach(row -> table.add(cells(row, rows, document)));
        out().println(rows.isEmpty() ? ifNone : StatusTable.table(table).stripTrailing());
        document.silent()
                .forEach(server ->
                        out().println("warning: " + server + " is unreachable or starting"));
        document.problems().forEach(problem -> out().println("warning: " + problem));
        out().flush();
    }

    private static List<String> cells(Row row, List<Row> rows, Document document) {
        List<Row> ofKey = rows.stream().filter(other -> other.key().equals(row.key())).toList();
        boolean otherContent =
                ofKey.stream()
                        .anyMatch(other ->
                                other.value().equals(row.value())
                                        && other.variant() != row.variant());
        return List.of(
                row.key(),
                (row.value().isEmpty() ? "-" : SettingsView.shown(row.value()))
                        + (otherContent ? " (content " + row.variant() + ")" : ""),
                row.source()
                        + (row.overrides().isEmpty()
                                ? ""
                                : " (server.yaml has " + SettingsView.shown(row.overrides()) + ")"),
                ofKey.size() == 1 && document.silent().isEmpty()
                        ? "all"
                        : String.join(",", row.servers()));
    }
}
