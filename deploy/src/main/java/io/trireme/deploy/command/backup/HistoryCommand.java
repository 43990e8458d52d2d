package io.trireme.deploy.command.backup;

import io.trireme.config.ConfigException;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.protection.archive.RestoreTarget;
import io.trireme.protection.history.ChangeList;
import io.trireme.protection.history.HistoryClient;
import io.trireme.protection.history.HistoryQuery;
import io.trireme.protection.history.HistoryText;
import io.trireme.protection.history.ObjectHistory;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** Prints an object's versions, or the objects that changed. */
@Command(
        name = "history",
        description = {
            "Shows an object's versions, or what changed or was deleted.",
            "Each version has its time, field manager and diff. Without a name, it lists objects.",
            "Unless you ask for them, a list leaves out Events, Leases and the namespaces of `trireme check`."
        },
        mixinStandardHelpOptions = true)
public final class HistoryCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Parameters(
            arity = "0..2",
            paramLabel = "[KIND [NAME]]",
            hideParamSyntax = true,
            description = "as kubectl takes them, such as deploy web")
    private List<String> target = List.of();

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description =
                    "the namespace (default: the kubeconfig's for an object, and all for a list)")
    private Optional<String> namespace = Optional.empty();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description =
                    "such as 2h, 14:30 or an RFC 3339 time (default: the start of the archive)")
    private Optional<String> since = Optional.empty();

    @Option(names = "--deleted", description = "list only objects that were deleted")
    private boolean deleted;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description =
                    "how many of the newest versions or objects to show (default: ${DEFAULT-VALUE})")
    private int limit = HistoryQuery.LIMIT_DEFAULT;

    @Option(
            names = "--all",
            description =
                    "also show an object's status, and the versions in which nothing else changed")
    private boolean all;

    @Option(names = "--show-secrets", description = "show the values of a Secret")
    private boolean showSecrets;

    @Mixin private ReportFormat output;
    @Mixin private ClusterTarget cluster;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var object = KindAndName.of(spec, target);
        boolean list = object.name().isEmpty();
        if (limit < 1 || limit > HistoryQuery.LIMIT_MAX) {
            throw new ParameterException(
                    spec.commandLine(), "--limit must be from 1 to " + HistoryQuery.LIMIT_MAX);
        }
        if (deleted && !list) {
            throw new ParameterException(
                    spec.commandLine(), "--deleted lists objects, so it takes no name");
        }
        if (all && list) {
            throw new ParameterException(
                    spec.commandLine(), "--all shows an object's versions, so it needs a name");
        }
        ZoneId zone = ZoneId.systemDefault();
        Instant start = since.map(text -> parseSince(text, zone)).orElse(Instant.EPOCH);

        var query =
                new HistoryQuery(
                        object.kind(),
                        namespace.orElse(list ? "" : cluster.namespace()),
                        object.name(),
                        start,
                        deleted,
                        all,
                        limit);
        try (var client = HistoryClient.open(cluster.endpoint())) {
            if (list) {
                ChangeList changes = client.list(query);
                print(changes, () -> HistoryText.of(changes, start, zone));
            } else {
                ObjectHistory versions = client.versions(query, showSecrets);
                print(versions, () -> HistoryText.of(versions, start, zone));
            }
        }
        return 0;
    }

    private Instant parseSince(String text, ZoneId zone) {
        String time = text.strip().matches("[0-9][0-9a-z.]*[a-z]") ? text + " ago" : text;
        try {
            return RestoreTarget.AtTime.parse(time, Instant.now(), zone).time();
        } catch (ConfigException e) {
            throw new ParameterException(spec.commandLine(), "--since: " + e.getMessage(), e);
        }
    }

    private void print(Object document, Supplier<String> text) {
        output.print(spec.commandLine().getOut(), document, out -> out.print(text.get()));
    }
}
