package io.trireme.deploy.command.backup;

import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.Prompt;
import io.trireme.protection.history.HistoryClient;
import io.trireme.protection.history.HistoryQuery;
import io.trireme.protection.history.Revert;
import io.trireme.protection.history.RevertPlan;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Prints the plan of a revert, asks, and carries it out. */
@Command(
        name = "revert",
        description = {
            "Puts an object's previous version back, or undoes a user's changes since a time.",
            "It prints the differences and asks. With --user, it leaves each object that somebody else has changed since, and exits with 1."
        },
        mixinStandardHelpOptions = true)
public final class RevertCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Parameters(
            arity = "0..2",
            paramLabel = "[KIND [NAME]]",
            hideParamSyntax = true,
            description = "as kubectl takes them, such as deploy web; with --user, at most a kind")
    private List<String> target = List.of();

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description =
                    "the namespace (default: the kubeconfig's for an object, and all with --user)")
    private Optional<String> namespace = Optional.empty();

    @Option(
            names = "--revision",
            paramLabel = "N",
            description = "return to the version that trireme history shows at this revision")
    private Optional<Long> revision = Optional.empty();

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "undo this user's changes; needs --since")
    private String user = "";

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "such as 2h, 14:30 or an RFC 3339 time")
    private Optional<String> since = Optional.empty();

    @Option(
            names = "--delete-data",
            description =
                    "also undo the creation of claims, volumes, namespaces, CRDs and custom objects, which deletes their contents")
    private boolean deleteData;

    @Option(names = "--dry-run", description = "print the plan, and change nothing")
    private boolean dryRun;

    @Mixin private Prompt prompt;
    @Mixin private ProgressDisplay display;
    @Mixin private ClusterTarget cluster;

    /**
     * @param objects the API paths of the plan's objects
     */
    private record Report(boolean dryRun, boolean changed, List<String> objects) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        HistoryQuery query = query();
        PrintWriter out = display.results();
        try (var client = HistoryClient.open(cluster.endpoint())) {
            RevertPlan plan = client.planRevert(query, revision.orElse(0L));
            out.println("Cluster: " + cluster.name());
            var revert = new Revert(client, plan, out, deleteData);
            boolean work = revert.preview();
            out.println();
            if (dryRun) {
                out.println("This is a dry run; nothing was changed.");
            } else {
                if (work) {
                    prompt.require("Make these changes in " + cluster.name() + "?");
                }
                revert.run(ZoneId.systemDefault());
                out.println(work ? "Done." : "Nothing to do.");
            }
            display.report(
                    new Report(
                            dryRun,
                            work && !dryRun,
                            plan.steps().stream().map(RevertPlan.Step::path).toList()));
        }
        out.flush();
        return 0;
    }

    private HistoryQuery query() throws IOException {
        var object = KindAndName.of(spec, target);
        boolean named = !object.name().isEmpty();
        if (named ? !user.isEmpty() || since.isPresent() : user.isEmpty() || since.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "expected either KIND NAME, or --user with --since");
        }
        if (revision.isPresent() && (!named || revision.get() < 1)) {
            throw new ParameterException(
                    spec.commandLine(), "--revision needs a kind, a name and a number above 0");
        }
        return named
                ? HistoryQuery.of(
                        object.kind(), namespace.orElse(cluster.namespace()), object.name())
                : new HistoryQuery(
                        object.kind(),
                        namespace.orElse(""),
                        "",
                        PastTime.parse(spec, "--since", since.get()),
                        Instant.MAX,
                        user,
                        false,
                        false,
                        1);
    }
}
