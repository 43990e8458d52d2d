package io.trireme.deploy.command.access;

import io.trireme.client.ApiCall;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.AdminKubeconfig;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.CommandGroup;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.deploy.command.ServerResponses;
import io.trireme.machine.install.LocalProblems;
import io.trireme.machine.install.MachineFiles;
import io.trireme.operations.certificates.CertificateReport;
import io.trireme.operations.certificates.CertificateReport.Row;
import io.trireme.operations.certificates.CertificateRoutes;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Shows and renews certificates. On a server it uses the files, which also works after they have
 * expired.
 */
@Command(
        name = "certificates",
        description =
                "Shows and renews the servers' certificates, revokes those of users, and rotates the CAs.",
        subcommands = {
            UserCertificatesCommand.class,
            RevokeCommand.class,
            RotateCaCommand.class,
            RenewKubeconfigCommand.class
        },
        mixinStandardHelpOptions = true)
public final class CertificatesCommand extends CommandGroup {
    @Mixin private ClusterTarget cluster;

    ClusterTarget cluster() {
        return cluster;
    }

    @Command(
            name = "status",
            description = {
                "Lists the CAs and certificates with their names and expiry times.",
                "On a server it lists that machine's, and from another machine those of every server."
            },
            mixinStandardHelpOptions = true)
    int status(@Mixin ReportFormat output) throws IOException, InterruptedException {
        CertificateReport report = read();
        var text = new StringBuilder(table(report.certificates()));
        report.warnings().forEach(one -> text.append("warning: " + one + "\n"));
        if (report.rotationAwaitsFinish()) {
            text.append(
                    "A CA rotation has not been finished, so the old CAs are still trusted; run `%s`.\n"
                            .formatted(cluster.hint("certificates rotate-ca finish")));
        }
        output.print(out(), report, text.toString());
        return 0;
    }

    @Command(
            name = "renew",
            description = {
                "Renews the server's and the operator's certificates now, with new keys and the same names.",
                "On a server it renews that machine's, and from another machine those of every server.",
                "A running server loads them within seconds. To add a name, run `trireme config set tls-san=NAME`."
            },
            mixinStandardHelpOptions = true)
    int renew(
            @Option(names = "--dry-run", description = "list the certificates, and change nothing")
                    boolean dryRun,
            @Mixin ReportFormat output)
            throws IOException, InterruptedException {
        if (dryRun) {
            spec.commandLine()
                    .getErr()
                    .println(
                            "The certificates of %s that are marked automatic would be renewed. Nothing was changed (--dry-run)."
                                    .formatted(cluster.name()));
            return status(output);
        }
        cluster.announce();
        CertificateReport report =
                cluster.isRemote()
                        ? callServers(AdminClient.emptyPost(CertificateRoutes.RENEW))
                        : CertificateReport.renew(
                                cluster.serversHere(), InstantSource.system().instant());
        var rows = new ArrayList<>(report.certificates());
        long skipped = rows.stream().filter(Row::needsManualRenewal).count();
        Optional<AdminKubeconfig> kubeconfig = findKubeconfig();
        if (kubeconfig.isPresent()
                && Files.isWritable(kubeconfig.get().file())
                && kubeconfig.get().renew()) {
            rows.addAll(kubeconfigRows());
        }
        output.print(out(), Map.of("certificates", rows), table(rows));
        if (!report.warnings().isEmpty()) {
            throw new IOException(
                    "only the listed servers have confirmed the renewal; "
                            + String.join("; ", report.warnings()));
        }
        if (skipped > 0) {
            throw new RejectedException(
                    "%d of %d certificates were not renewed; issue them where their CA's key is, and copy them to the server"
                            .formatted(skipped, rows.size()));
        }
        return 0;
    }

    private CertificateReport read() throws IOException, InterruptedException {
        if (cluster.isRemote()) {
            return callServers(ApiCall.get(CertificateRoutes.CERTIFICATES));
        }
        Instant now = InstantSource.system().instant();
        var files = CertificateReport.read(cluster.serversHere(), now);
        var warnings = new ArrayList<String>();
        for (var server : cluster.serversHere()) {
            new LocalProblems(server).findInvalidCertificate(now).ifPresent(warnings::add);
        }
        return new CertificateReport(
                Stream.concat(files.certificates().stream(), kubeconfigRows().stream()).toList(),
                files.rotationAwaitsFinish(),
                warnings);
    }

    /** Merges the reports of all servers. A server that fails becomes a warning. */
    private CertificateReport callServers(ApiCall call) throws IOException, InterruptedException {
        try (var client = cluster.client()) {
            var responses = ServerResponses.collect(client, call, CertificateReport.class);
            var rows = new ArrayList<Row>();
            var warnings = new ArrayList<>(responses.failures());
            responses
                    .results()
                    .forEach((name, report) -> {
                        report.certificates().forEach(row -> rows.add(row.on(name)));
                        report.warnings().forEach(warning -> warnings.add(name + ": " + warning));
                    });
            return new CertificateReport(
                    rows,
                    responses.results().values().stream()
                            .anyMatch(CertificateReport::rotationAwaitsFinish),
                    warnings);
        }
    }

    private Optional<AdminKubeconfig> findKubeconfig() {
        return cluster.isRemote()
                ? Optional.empty()
                : cluster.server().flatMap(AdminKubeconfig::find);
    }

    private List<Row> kubeconfigRows() throws IOException {
        Optional<AdminKubeconfig> kubeconfig = findKubeconfig();
        if (kubeconfig.isEmpty()) {
            return List.of();
        }
        MachineFiles files = MachineFiles.SYSTEM;
        boolean runner = files.hasSystemd() ? files.isRunnerEnabled() : files.isInstalled();
        Optional<String> obstacle =
                runner ? Optional.empty() : Optional.of("operations are not enabled");
        return kubeconfig.get().findCertificate().map(one -> Row.of(one, obstacle)).stream()
                .toList();
    }

    private String table(List<Row> rows) {
        String format = (cluster.isRemote() ? "%5$-16s  " : "") + "%-32s  %-20s  %-10s  %s%n";
        var text =
                new StringBuilder(
                        format.formatted("FILE", "EXPIRES", "RENEWAL", "NAMES", "SERVER"));
        for (Row row : rows) {
            text.append(
                    format.formatted(
                            Path.of(row.file()).getFileName(),
                            row.expires(),
                            row.renewal(),
                            row.names().isEmpty() ? row.subject() : String.join(", ", row.names()),
                            row.server().orElse("")));
        }
        return text.toString();
    }
}
