package io.trireme.deploy.command.access;

import io.trireme.config.ConfigException;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.ExistingCluster;
import io.trireme.config.pki.Issued;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.deploy.command.ProgressDisplay;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Makes the authorities and certificates of a cluster of real machines. */
@Command(
        name = "pki",
        description = {
            "Creates a cluster's CAs and certificates.",
            "Issues certificates for servers, nodes and the administrator."
                    + " Existing files are kept, so run it again to add more."
        },
        mixinStandardHelpOptions = true)
public final class PkiCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Option(
            names = "--dir",
            required = true,
            paramLabel = "DIR",
            description = "the output directory")
    private Path folder;

    @Option(
            names = "--server",
            paramLabel = "NAME=ADDRESS[,ADDRESS…]",
            description = "a server with the names and IP addresses that clients use to reach it")
    private Map<String, String> servers = Map.of();

    @Option(names = "--node", paramLabel = "NAME", description = "a node")
    private List<String> nodes = List.of();

    @Option(
            names = "--replace-names",
            description =
                    "drop the names and addresses that a server's certificates have beyond those given (default: keep them)")
    private boolean replaceNames;

    @Option(
            names = "--new-ca",
            description = "create new CAs in DIR although there are signs of an existing cluster")
    private boolean newCa;

    @Option(names = "--dry-run", description = "print the plan, and change nothing")
    private boolean dryRun;

    @Mixin private ProgressDisplay display;

    private record Certificate(
            String file, String action, String subject, List<String> names, Instant expires) {
        Certificate(Issued issued) {
            this(
                    issued.file().toAbsolutePath().toString(),
                    issued.action().toString(),
                    issued.subject(),
                    issued.names(),
                    issued.expires());
        }
    }

    @Override
    public Integer call() throws IOException {
        if (servers.isEmpty() && nodes.isEmpty()) {
            throw new ConfigException("give at least one --server or --node");
        }
        boolean fresh = !Files.exists(folder.resolve("ca.crt"));
        if (fresh && !newCa) {
            rejectExistingCluster();
        }
        if (dryRun) {
            return display.dryRun(folder.toAbsolutePath().toString(), plan(fresh));
        }
        var pki = ClusterPki.openOrCreate(folder, InstantSource.system().instant());
        for (var server : servers.entrySet()) {
            pki.issueServer(server.getKey(), List.of(server.getValue().split(",")), replaceNames);
        }
        for (String node : nodes) {
            pki.issueNode(node);
        }
        pki.issueAdmin();
        pki.issueEtcdClient();
        pki.report().forEach(issued -> display.result(issued.line()));
        display.result("certificates are in " + folder.toAbsolutePath());
        display.report(
                Map.of("certificates", pki.report().stream().map(Certificate::new).toList()));
        if (fresh) {
            spec.commandLine()
                    .getErr()
                    .printf(
                            "WARNING: created NEW CAs in %s. No existing cluster trusts these certificates.%n"
                                    + "To add to an existing cluster, give --dir the directory that holds its ca.key.%n"
                                    + "For a new cluster, keep a copy of %s off the servers: a restore needs it.%n"
                                    + "Every server needs %s, which encrypts Secrets.%n",
                            folder.toAbsolutePath(),
                            RecoveryKey.FILE_NAME,
                            EncryptionKey.FILE_NAME);
        }
        return 0;
    }

    private List<String> plan(boolean fresh) {
        var steps =
                new ArrayList<>(
                        List.of(
                                fresh
                                        ? "create new CAs and keys"
                                        : "keep the CAs, and the certificates that are current"));
        String others = fresh || replaceNames ? "" : " and its earlier names";
        servers.forEach((name, addresses) ->
                steps.add("certify server " + name + " for " + addresses + others));
        nodes.forEach(name -> steps.add("certify node " + name));
        steps.add("certify the administrator");
        return steps;
    }

    private void rejectExistingCluster() throws IOException {
        var elsewhere = new ArrayList<Path>();
        for (Path above = Path.of("").toAbsolutePath().getParent();
                above != null;
                above = above.getParent()) {
            elsewhere.add(above);
        }
        elsewhere.add(Path.of(System.getProperty("trireme.home", ".")).toAbsolutePath());
        Optional<Path> sign = ExistingCluster.find(folder, elsewhere, Path.of("/etc/trireme/pki"));
        if (sign.isPresent()) {
            throw new ConfigException(
                    "%s has no ca.crt, but %s belongs to an existing cluster; give --dir the directory with that cluster's CAs, or create another cluster with --new-ca"
                            .formatted(folder.toAbsolutePath(), sign.get()));
        }
    }
}
