package io.trireme.deploy.command.backup;

import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.Prompt;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.protection.history.HistoryClient;
import io.trireme.protection.history.Undelete;
import io.trireme.protection.history.UndeletePlan;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Prints the plan of an undelete, asks, and carries it out. */
@Command(
        name = "undelete",
        description = {
            "Brings back a deleted object, namespace or CRD with its contents.",
            "It prints its plan and asks. It never overwrites, and can be run again."
        },
        mixinStandardHelpOptions = true)
public final class UndeleteCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Parameters(
            arity = "1..2",
            paramLabel = "KIND NAME",
            hideParamSyntax = true,
            description = "as kubectl takes them, such as namespace shop")
    private List<String> target = List.of();

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description = "the object's namespace (default: the kubeconfig's, or default)")
    private Optional<String> namespace = Optional.empty();

    @Option(
            names = "--revision",
            paramLabel = "N",
            description =
                    "undo the deletion that trireme history shows at this revision (default: the last)")
    private long revision;

    @Option(
            names = "--allow-recreated-namespace",
            description =
                    "restore into a namespace that was created again, whose present users then get the Secrets and volumes")
    private boolean allowRecreatedNamespace;

    @Option(names = "--dry-run", description = "print the plan, and change nothing")
    private boolean dryRun;

    @Mixin private Prompt prompt;
    @Mixin private ProgressDisplay display;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = TimeoutOption.Converter.class,
            description =
                    "how long to wait for a deletion to end, a webhook or a node (default: 2m)")
    private Duration timeout = Duration.ofMinutes(2);

    @Mixin private ClusterTarget cluster;

    /**
     * @param objects the API paths of the plan's objects
     */
    private record Report(
            String target, long revision, boolean dryRun, boolean changed, List<String> objects) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        var object = KindAndName.of(spec, target);
        if (object.name().isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "expected KIND NAME; trireme history --deleted lists what was deleted");
        }
        if (revision < 0) {
            throw new ParameterException(spec.commandLine(), "--revision must not be negative");
        }

        PrintWriter out = display.results();
        try (var client = HistoryClient.open(cluster.endpoint())) {
            UndeletePlan plan =
                    client.plan(
                            object.kind(),
                            namespace.orElse(cluster.namespace()),
                            object.name(),
                            revision);
            out.println("Cluster: " + cluster.name());
            var undelete =
                    new Undelete(
                            client,
                            plan,
                            out,
                            timeout,
                            allowRecreatedNamespace
                                    ? Undelete.RecreatedNamespace.ALLOW
                                    : Undelete.RecreatedNamespace.REFUSE);
            boolean work = undelete.preview(ZoneId.systemDefault());
            if (dryRun) {
                out.println("This is a dry run; nothing was changed.");
            } else if (work) {
                prompt.require("Bring these back in " + cluster.name() + "?");
                undelete.run();
                out.println("Done.");
            } else {
                undelete.requireComplete();
                out.println("Nothing to do.");
            }
            var paths = plan.steps().stream().map(UndeletePlan.Step::path).toList();
            display.report(
                    new Report(plan.target(), plan.revision(), dryRun, work && !dryRun, paths));
        }
        out.flush();
        return 0;
    }
}
