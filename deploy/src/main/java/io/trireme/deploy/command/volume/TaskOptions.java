package io.trireme.deploy.command.volume;

import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.Prompt;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.protection.volume.Copy;
import io.trireme.protection.volume.VolumeRequest;
import io.trireme.protection.volume.VolumeRequest.Verb;
import io.trireme.protection.volume.VolumeTask;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;

/** The course of a command that starts tasks: the plan, the question, and the wait. */
final class TaskOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--dry-run", description = "print the plan, and change nothing")
    private boolean dryRun;

    @Option(names = "--no-wait", description = "return once the cluster has accepted the change")
    private boolean noWait;

    @Mixin private Prompt prompt;
    @Mixin private ReportFormat output;

    int run(ClusterTarget cluster, VolumeRequest request) throws IOException, InterruptedException {
        PrintWriter out =
                output.isJson() ? spec.commandLine().getErr() : spec.commandLine().getOut();
        try (var client = cluster.client(ClaimOptions.TIMEOUT)) {
            cluster.announce();
            var tasks = new VolumeTasks(client, out, spec.commandLine().getErr());
            VolumeRequest.Plan plan = tasks.explain(request);
            List<VolumeTask> result = plan.tasks();
            if (dryRun) {
                out.println("Nothing was changed (--dry-run).");
            } else if (!plan.tasks().isEmpty()) {
                if (request.verb() == Verb.MOVE) {
                    prompt.confirm("Move the volume in " + cluster.name() + "?");
                } else if (request.verb() == Verb.REPLACE
                        || (request.verb() == Verb.RESTORE && request.newClaim().isEmpty())) {
                    prompt.require("Restore in " + cluster.name() + "?");
                }
                result = tasks.submit(pinned(request, plan));
                result = noWait ? result : tasks.await(result);
            } else if (plan.effects().isEmpty() && plan.omissions().isEmpty()) {
                out.println("There is nothing to do.");
            }
            out.flush();
            if (output.isJson()) {
                output.print(
                        spec.commandLine().getOut(),
                        new VolumeRequest.Plan(result, plan.effects(), plan.omissions()));
            }
            boolean failed = request.verb() != Verb.CANCEL && VolumeTasks.anyFailed(result);
            return failed || !plan.omissions().isEmpty() ? 1 : 0;
        }
    }

    /** A backup that ends during the question must not change which copy is restored. */
    private static VolumeRequest pinned(VolumeRequest request, VolumeRequest.Plan plan) {
        if (request.claim().isEmpty() || request.verb() == Verb.CANCEL) {
            return request;
        }
        return new VolumeRequest(
                request.verb(),
                request.namespace(),
                request.claim(),
                request.target(),
                plan.tasks().getFirst().parts().getFirst().copy().map(Copy::snapshot).orElse(""),
                request.time(),
                request.newClaim());
    }
}
