package io.trireme.deploy.command.inspect;

import io.trireme.config.ServerConfig;
import io.trireme.config.report.Problem;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.cluster.LocalStatus;
import io.trireme.machine.install.InstalledServices;
import io.trireme.machine.install.LocalProblems;
import io.trireme.machine.install.MachineFiles;
import io.trireme.operations.status.ClusterStatus;
import io.trireme.operations.status.RecoveryAdvice;
import io.trireme.operations.status.StatusSummary;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A cluster's diagnosis, with what only this machine shows, and with commands that work here.
 *
 * @param advice the steps to take if servers are lost for good
 */
record StatusFindings(StatusSummary diagnosis, Optional<String> advice) {
    static StatusFindings ofLocal(ClusterStatus status, LocalCluster cluster) throws IOException {
        return new StatusFindings(
                diagnose(status, LocalStatus.problems(cluster))
                        .map(problem -> LocalStatus.adapt(problem, cluster)),
                Optional.empty());
    }

    /** The fault may be in this machine's network, so a server must confirm a loss. */
    static StatusFindings ofRemote(ClusterStatus status, UnaryOperator<String> hint) {

        return new StatusFindings(
                diagnose(status, List.of()).map(problem -> problem.withHint(hint)),
                RecoveryAdvice.find(status, Optional.empty(), hint)
                        .filter(_ -> status.confirmsLosses()));
    }

    /**
     * @param installed whether the server is this machine's service, whose log can be read
     */
    static StatusFindings onServer(
            ClusterStatus status,
            ServerConfig server,
            boolean installed,
            UnaryOperator<String> hint)
            throws IOException, InterruptedException {
        var machine = new LocalProblems(server);
        List<Problem> obstacles = machine.obstacles(status);
        Optional<String> advice =
                RecoveryAdvice.find(status, Optional.of(server.name()), hint)
                        .filter(_ -> obstacles.isEmpty())
                        // A quorum that only this machine cannot reach needs no recovery.
                        .filter(_ -> status.hasQuorum() || !status.reportsQuorum());
        var problems = new ArrayList<>(obstacles);
        if (advice.isPresent() && installed) {
            new InstalledServices(MachineFiles.SYSTEM)
                    .findServerExit()
                    .map(error -> "this machine's server has exited: " + error)
                    .ifPresent(text ->
                            problems.add(Problem.error("server-exited", text, Problem.SERVER_LOG)));
        }
        machine.warnings(InstantSource.system().instant())
                .forEach(text -> problems.add(Problem.warning("local-certificate", text, "")));
        return new StatusFindings(
                diagnose(status, problems)
                        .causedBy(obstacles)
                        .map(problem -> problem.withHint(hint)),
                advice);
    }

    private static StatusSummary diagnose(ClusterStatus status, List<Problem> more) {
        return StatusSummary.of(status).with(more);
    }
}
