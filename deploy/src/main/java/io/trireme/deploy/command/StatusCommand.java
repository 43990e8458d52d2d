package io.trireme.deploy.command;

import io.trireme.client.tls.TlsContexts;
import io.trireme.deploy.cluster.LocalCluster;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.pki.ClusterPki;
import io.trireme.deploy.pki.ClusterPki.ClientFiles;
import io.trireme.deploy.status.LocalNodeStatus;
import io.trireme.deploy.status.StatusReader;
import io.trireme.deploy.status.StatusTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

import javax.net.ssl.SSLContext;

/** Shows who leads what; exit code 0 if all servers are ready and all local nodes run, else 1. */
@Command(
        name = "status",
        description = {
            "Shows the leaders, and each server's readiness and replication lag.",
            "Servers respond from memory, so this works without a quorum; the output then shows",
            "how old the data is. Exits with 1 when a server is not ready, or a process of a",
            "local cluster's real node is down."
        },
        mixinStandardHelpOptions = true)
public final class StatusCommand implements Callable<Integer> {
    /** How {@code status} prints. */
    enum Output {
        table,
        json
    }

    @Spec private CommandSpec spec;
    @Mixin private RunningCluster cluster;

    @Option(
            names = {"-o", "--output"},
            description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
    private Output output = Output.table;

    @Option(
            names = {"-w", "--watch"},
            description = "print again every second until interrupted")
    private boolean watch;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var clock = InstantSource.system();
        var out = spec.commandLine().getOut();
        try (var reader = reader()) {
            while (true) {
                var status = reader.read();
                List<LocalNodeStatus> nodes =
                        cluster.server().isEmpty()
                                ? LocalNodeStatus.of(cluster.local())
                                : List.of();
                out.println(
                        switch (output) {
                            case json -> status.toJson(clock.instant(), nodes);
                            case table -> StatusTable.of(status, clock.instant());
                        });
                if (output == Output.table && !nodes.isEmpty()) {
                    out.println(StatusTable.ofNodes(nodes));
                }
                out.flush();
                if (!watch) {
                    return status.allReady() && nodes.stream().allMatch(LocalNodeStatus::running)
                            ? 0
                            : 1;
                }
                Thread.sleep(Duration.ofSeconds(1));
            }
        }
    }

    private StatusReader reader() throws IOException {
        Optional<ServerConfig> server = cluster.server();
        if (server.isPresent()) {
            ClientFiles admin = ClusterPki.admin(server.get().pkiDir());
            return StatusReader.of(
                    server.get(), tls(admin.require("copy the operator's admin.* there")));
        }
        LocalCluster local = cluster.local();
        return StatusReader.of(local, tls(local.admin()));
    }

    private static SSLContext tls(ClientFiles admin) {
        return TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key());
    }
}
