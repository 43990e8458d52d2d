package io.trireme.deploy.command.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.YamlText;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.ReportFormat;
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

import tools.jackson.databind.JsonNode;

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
            "Each version has its time, user, field manager and diff. Without a name, it lists each user's last change of each object.",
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

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "in the same forms as --since (default: now)")
    private Optional<String> until = Optional.empty();

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "show only what this user changed, also while impersonating another")
    private String user = "";

    @Option(
            names = "--revision",
            paramLabel = "N",
            description = "print the whole object as it was at this revision, as YAML")
    private Optional<Long> revision = Optional.empty();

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
        if (revision.isPresent() && (list || revision.get() < 1)) {
            throw new ParameterException(
                    spec.commandLine(), "--revision needs a kind, a name and a number above 0");
        }
        ZoneId zone = ZoneId.systemDefault();
        Instant start =
                since.map(text -> PastTime.parse(spec, "--since", text)).orElse(Instant.EPOCH);
        Instant end = until.map(text -> PastTime.parse(spec, "--until", text)).orElse(Instant.MAX);
        if (end.isBefore(start)) {
            throw new ParameterException(spec.commandLine(), "--until is before --since");
        }

        var query =
                new HistoryQuery(
                        object.kind(),
                        namespace.orElse(list ? "" : cluster.namespace()),
                        object.name(),
                        start,
                        end,
                        user,
                        deleted,
                        all,
                        limit);
        try (var client = HistoryClient.open(cluster.endpoint())) {
            if (list) {
                ChangeList changes = client.list(query);
                print(changes, () -> HistoryText.of(changes, start, zone));
            } else if (revision.isPresent()) {
                JsonNode version = client.version(query, revision.get(), showSecrets);
                print(version, () -> new String(YamlText.write(version), UTF_8));
            } else {
                ObjectHistory versions = client.versions(query, showSecrets);
                print(versions, () -> HistoryText.of(versions, start, zone));
            }
        }
        return 0;
    }

    private void print(Object document, Supplier<String> text) {
        output.print(spec.commandLine().getOut(), document, out -> out.print(text.get()));
    }
}
