package io.trireme.machine.install;

import io.trireme.config.ServerConfig;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.admin.ServerDiscovery;
import io.trireme.node.agent.AgentAccess;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.agent.AgentConfig.Part;
import io.trireme.operations.address.Membership;
import io.trireme.operations.check.CheckReport;
import io.trireme.operations.check.ClusterCheck;
import io.trireme.operations.status.StatusReader;
import io.trireme.operations.status.StatusSummary;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/** The check of this machine's node, with the credentials that the machine has. */
public final class MachineCheck {
    private static final List<Part> NEEDED =
            List.of(Part.KUBELET, Part.NETWORK, Part.PROXY, Part.DNS);

    private final Machine machine;
    private final ClusterCheck check;

    public MachineCheck(Machine machine, ClusterCheck check) {
        this.machine = machine;
        this.check = check;
    }

    /**
     * The result of an installation's check.
     *
     * @param report empty if the check does not apply to this machine, or could not run
     * @param failed whether it failed or could not run
     */
    public record Outcome(Optional<CheckReport> report, boolean failed) {
        static final Outcome SKIPPED = new Outcome(Optional.empty(), false);
    }

    /**
     * The last step of {@code init} and {@code join}. On a server it ends with the cluster's
     * health. It reports every failure, and throws none.
     */
    public Outcome afterInstall() throws InterruptedException {
        Outcome outcome = checkNode();
        try {
            Optional<ServerConfig> server = machine.findServer();
            if (server.isPresent()) {
                reportHealth(server.get());
            }
        } catch (IOException | RuntimeException e) {
            machine.report(
                    "warning: cannot read the cluster's health: %s; run `trireme status`"
                            .formatted(e.getMessage()));
        }
        return outcome;
    }

    private void reportHealth(ServerConfig server) throws IOException, InterruptedException {
        try (var reader = StatusReader.of(discovery(server), StatusReader.TIMEOUT)) {
            machine.result("\n" + StatusSummary.afterStart(reader).textAfterInstall());
        }
    }

    private static ServerDiscovery discovery(ServerConfig server) {
        return Membership.discovery(
                server, Endpoint.adminTls(server.pkiDir()), StatusReader.TIMEOUT);
    }

    private Outcome checkNode() throws InterruptedException {
        String kept = "The installation is complete. Fix the cause, and run `trireme check`.";
        try {
            Optional<AgentConfig> agent = machine.findAgent();
            if (agent.isEmpty()) {
                return Outcome.SKIPPED;
            }
            machine.report("");
            if (!NEEDED.stream().allMatch(agent.get()::runs)) {
                machine.report("Run `trireme check` once the agent's disabled parts are replaced.");
                return Outcome.SKIPPED;
            }
            CheckReport report = run();
            machine.result(report.text() + (report.passed() ? "" : " " + kept));
            return new Outcome(Optional.of(report), !report.passed());
        } catch (IOException | RuntimeException e) {
            machine.report(
                    "Cannot check this node: "
                            + Objects.toString(e.getMessage(), e.toString())
                            + "\n"
                            + kept);
            return new Outcome(Optional.empty(), true);
        }
    }

    public CheckReport run() throws IOException, InterruptedException {
        AgentConfig agent = machine.findAgent().orElseThrow();
        Optional<ServerConfig> server = machine.findServer();
        if (server.isPresent()) {
            return check.asAdmin(
                    Endpoint.asAdmin(server.get().ownApi(), server.get().pkiDir()),
                    discovery(server.get()).servers().stream()
                            .map(ServerDiscovery.Server::endpoint)
                            .toList(),
                    List.of(agent.nodeName()));
        }
        SSLContext tls =
                new AgentAccess(agent.dataDirectory(), agent.nodeName())
                        .findTls()
                        .orElseThrow(() ->
                                new RejectedException(
                                        "this node has not joined; run `trireme join` again"));
        return check.asNode(agent, Machine.serversOf(agent), tls);
    }
}
