package io.trireme.deploy.command;

import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.install.LocalProblems;
import io.trireme.deploy.install.MachineFiles;
import io.trireme.deploy.pki.AdminKubeconfig;
import io.trireme.deploy.pki.CaBundle;
import io.trireme.deploy.pki.CertificateRenewal;
import io.trireme.deploy.pki.Issued;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Shows and renews the certificates in a server's pki-dir. Only the rotation calls a server. */
@Command(
        name = "certificates",
        description =
                "Shows and renews the certificates of this machine's servers, and rotates the CAs.",
        subcommands = RotateCaCommand.class,
        mixinStandardHelpOptions = true)
public final class CertificatesCommand implements Runnable {
    @Spec private CommandSpec spec;
    @Mixin private ClusterTarget cluster;

    /**
     * One certificate in the report.
     *
     * @param renewal {@code automatic}, or {@code manual} with the reason
     */
    record Row(String file, String subject, List<String> names, String expires, String renewal) {
        static Row of(Issued certificate, String renewal) {
            return new Row(
                    certificate.file().toString(),
                    certificate.subject(),
                    certificate.names(),
                    certificate.expires().toString(),
                    renewal);
        }
    }

    ClusterTarget cluster() {
        return cluster;
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    @Command(
            name = "status",
            description = "Lists the CAs and certificates with their names and expiry times.",
            mixinStandardHelpOptions = true)
    int status(@Mixin ReportFormat output) throws IOException {
        var renewals = renewals();
        var rows = new ArrayList<Row>();
        for (Path ca : renewals.stream().map(one -> one.ca().certificate()).distinct().toList()) {
            rows.add(Row.of(Issued.read(ca), "never (CA)"));
        }
        for (var renewal : renewals) {
            rows.add(
                    Row.of(
                            Issued.read(renewal.files().certificate()),
                            mode(renewal.findObstacle())));
        }
        rows.addAll(kubeconfigRows());
        var warnings = new ArrayList<String>();
        for (var server : cluster.serversHere()) {
            new LocalProblems(server)
                    .findInvalidCertificate(InstantSource.system().instant())
                    .ifPresent(warnings::add);
        }
        boolean awaitsFinish = CaBundle.awaitsFinish(cluster.serversHere().getFirst().pkiDir());
        if (output.isJson()) {
            output.print(spec.commandLine().getOut(), new Status(rows, awaitsFinish, warnings));
            return 0;
        }
        print(rows, output);
        warnings.forEach(one -> spec.commandLine().getOut().println("warning: " + one));
        if (awaitsFinish) {
            spec.commandLine()
                    .getOut()
                    .println(
                            "A CA rotation has not been finished, so the old CAs are still trusted; run `%s`."
                                    .formatted(cluster.hint("certificates rotate-ca --finish")));
        }
        spec.commandLine().getOut().flush();
        return 0;
    }

    private record Status(
            List<Row> certificates, boolean rotationAwaitsFinish, List<String> warnings) {}

    @Command(
            name = "renew",
            description = {
                "Renews the server's and the operator's certificates now, with new keys and the same names.",
                "A running server loads them within seconds. To add a name, run `trireme config set tls-san=NAME`."
            },
            mixinStandardHelpOptions = true)
    int renew(@Mixin ReportFormat output) throws IOException {
        var rows = new ArrayList<Row>();
        int skipped = 0;
        for (var renewal : renewals()) {
            Optional<String> obstacle = renewal.findObstacle();
            skipped += obstacle.isPresent() ? 1 : 0;
            Issued certificate =
                    obstacle.isPresent()
                            ? Issued.read(renewal.files().certificate())
                            : renewal.renew(List.of(), InstantSource.system().instant());
            rows.add(Row.of(certificate, mode(obstacle)));
        }
        Optional<AdminKubeconfig> kubeconfig = findKubeconfig();
        if (kubeconfig.isPresent()
                && Files.isWritable(kubeconfig.get().file())
                && kubeconfig.get().renew()) {
            rows.addAll(kubeconfigRows());
        }
        print(rows, output);
        if (skipped > 0) {
            throw new ConfigException(
                    "%d of %d certificates were not renewed; issue them where their CA's key is, and copy them here"
                            .formatted(skipped, rows.size()));
        }
        return 0;
    }

    private Optional<AdminKubeconfig> findKubeconfig() {
        return cluster.server().flatMap(AdminKubeconfig::find);
    }

    private List<Row> kubeconfigRows() throws IOException {
        Optional<AdminKubeconfig> kubeconfig = findKubeconfig();
        if (kubeconfig.isEmpty()) {
            return List.of();
        }
        MachineFiles files = MachineFiles.SYSTEM;
        boolean runner = files.hasSystemd() ? files.isRunnerEnabled() : files.isInstalled();
        String mode = mode(runner ? Optional.empty() : Optional.of("operations are not enabled"));
        return kubeconfig.get().findCertificate().map(one -> Row.of(one, mode)).stream().toList();
    }

    private static String mode(Optional<String> obstacle) {
        return obstacle.map(why -> "manual: " + why).orElse("automatic");
    }

    private List<CertificateRenewal> renewals() throws IOException {
        var servers = cluster.serversHere();
        var renewals =
                servers.stream()
                        .flatMap(server -> CertificateRenewal.of(server).stream())
                        .distinct()
                        .toList();
        if (renewals.isEmpty()) {
            throw new ConfigException(
                    "there are no certificates in " + servers.getFirst().pkiDir());
        }
        return renewals;
    }

    private void print(List<Row> rows, ReportFormat output) {
        PrintWriter out = spec.commandLine().getOut();
        if (output.isJson()) {
            output.print(out, Map.of("certificates", rows));
            return;
        }
        String format = "%-32s  %-20s  %-10s  %s%n";
        out.printf(format, "FILE", "EXPIRES", "RENEWAL", "NAMES");
        for (Row row : rows) {
            out.printf(
                    format,
                    Path.of(row.file()).getFileName(),
                    row.expires(),
                    row.renewal(),
                    row.names().isEmpty() ? row.subject() : String.join(", ", row.names()));
        }
        out.flush();
    }
}
