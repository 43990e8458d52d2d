package io.trireme.deploy.command.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.names.IpAddress;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.ShellText;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.pki.BootstrapPki;
import io.trireme.config.pki.CertificateAuthority.Subject;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.UserCertificate;
import io.trireme.deploy.command.Addresses;
import io.trireme.deploy.command.Lifetime;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.machine.install.MachineFiles;
import io.trireme.machine.install.PreparedSecrets;
import io.trireme.operations.join.JoinToken;
import io.trireme.operations.join.KubeconfigText;
import io.trireme.operations.join.TokenRoute;
import io.trireme.protection.backup.NewFile;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Writes the files of an unattended installation. */
@Command(
        name = "prepare",
        description = {
            "Creates the files with which machines install a cluster, for cloud-init, Terraform or Ansible.",
            "The machines' files expire, and the first server creates the cluster's keys.",
            "It needs neither root nor a network, and replaces no file."
        },
        sortOptions = false,
        mixinStandardHelpOptions = true)
public final class PrepareCommand implements Callable<Integer> {
    private static final Duration KUBECONFIG_LIFETIME = Duration.ofDays(365);

    private enum Output {
        SERVER("server.secrets", "for the servers; gives control of the cluster"),
        WORKER("worker.token", "for the workers"),
        KUBECONFIG("admin.kubeconfig", "for you; valid for a year");

        private final String file;
        private final String purpose;

        Output(String file, String purpose) {
            this.file = file;
            this.purpose = purpose;
        }
    }

    @Spec private CommandSpec spec;

    @Parameters(paramLabel = "DIR", description = "the directory for the files")
    private Path directory;

    @Option(
            names = "--api-address",
            paramLabel = "ADDRESS",
            description =
                    "also write an administrator's kubeconfig for this server, virtual IP or load balancer")
    private Optional<String> apiAddress = Optional.empty();

    @Option(
            names = "--existing",
            description =
                    "as root on a server: write files that join its cluster and never create one, with a new worker's token")
    private boolean existing;

    @Option(
            names = {"--ttl", "--create-within"},
            paramLabel = "DURATION",
            description =
                    "how long the machines' files create or join a cluster; 0 for no expiry (default: ${DEFAULT-VALUE})")
    private String ttl = "24h";

    @Option(names = "--dry-run", description = "print the plan, and change nothing")
    private boolean dryRun;

    @Mixin private ProgressDisplay display;

    private record Report(
            List<String> files, String caHash, String workerTokenId, Optional<Instant> expires) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        Optional<Duration> lifetime = Lifetime.parse(spec, ttl);
        Optional<HostPort> api = apiAddress.map(Addresses::parseAddress);
        if (api.map(HostPort::host)
                .filter(host -> host.matches("[0-9.]+") && IpAddress.findStrict(host).isEmpty())
                .isPresent()) {
            throw new ConfigException(
                    "--api-address " + apiAddress.orElseThrow() + " is not a valid IP address");
        }
        List<Output> outputs =
                Stream.of(Output.values())
                        .filter(one -> one != Output.KUBECONFIG || api.isPresent())
                        .toList();
        for (Output output : Output.values()) {
            if (Files.exists(path(output))) {
                throw new ConfigException(
                        path(output)
                                + " exists, and a cluster may depend on it; name another directory");
            }
        }
        Instant now = InstantSource.system().instant().truncatedTo(ChronoUnit.SECONDS);
        Optional<BootstrapPki> pki =
                existing ? Optional.empty() : Optional.of(BootstrapPki.generate(now));
        var secrets =
                pki.isPresent()
                        ? PreparedSecrets.generate(pki.get(), now, lifetime)
                        : PreparedSecrets.ofServer(ownServer().pkiDir(), now, lifetime);
        if (dryRun) {
            return display.dryRun(
                    directory.toString(),
                    outputs.stream().map(one -> "write " + one.file + " " + one.purpose).toList());
        }
        PrivateFolder.make(directory.toAbsolutePath());
        JoinToken worker =
                existing
                        ? createWorkerToken(lifetime)
                        : new JoinToken(
                                secrets.workerToken().orElseThrow(),
                                secrets.caHash(),
                                Optional.empty());
        for (Output output : outputs) {
            write(
                    output,
                    switch (output) {
                        case SERVER -> secrets.text() + "\n";
                        case WORKER -> worker.text() + "\n";
                        case KUBECONFIG -> kubeconfig(api.orElseThrow(), secrets, pki, now);
                    });
        }
        display.result(
                lifetime.map(time -> "The machines' files expire at %s.".formatted(now.plus(time)))
                        .orElse("The machines' files never expire."));
        if (!existing) {
            display.result(nextSteps(api.isPresent()));
        }
        display.report(
                new Report(
                        outputs.stream().map(one -> path(one).toString()).toList(),
                        secrets.caHash().toString(),
                        worker.bootstrap().id(),
                        lifetime.map(now::plus)));
        return 0;
    }

    private static String kubeconfig(
            HostPort api, PreparedSecrets secrets, Optional<BootstrapPki> pki, Instant now)
            throws IOException {
        Subject user = ClusterPki.adminSubject();
        UserCertificate admin =
                pki.isPresent()
                        ? pki.get().issue(user, KUBECONFIG_LIFETIME)
                        : UserCertificate.issue(
                                ownServer().pkiDir(), user, now, KUBECONFIG_LIFETIME);
        return new KubeconfigText(api.url().toString(), secrets.ca())
                .withCertificate(
                        "trireme-admin",
                        admin.certificate().getBytes(UTF_8),
                        admin.key().getBytes(UTF_8));
    }

    private String nextSteps(boolean withKubeconfig) {
        if (!withKubeconfig) {
            return """

            Once the cluster is up, save its recovery key on a server, and copy it to a safe place. A restore from the backups needs it.
              sudo trireme secrets save-recovery-key recovery.key\
            """;
        }
        return """

        Once the cluster is up, get a kubeconfig that trusts only the cluster's own CA, and the recovery key, which a restore from the backups needs:
          trireme certificates renew-kubeconfig %2$s --kubeconfig %1$s
          trireme secrets save-recovery-key %3$s --kubeconfig %2$s\
        """
                .formatted(
                        ShellText.quoted(path(Output.KUBECONFIG).toString()),
                        ShellText.quoted(directory.resolve("cluster.kubeconfig").toString()),
                        ShellText.quoted(directory.resolve(RecoveryKey.FILE_NAME).toString()));
    }

    private void write(Output output, String text) throws IOException {
        try (var file = NewFile.begin(path(output))) {
            file.write(out -> out.write(text.getBytes(UTF_8)));
            var _ = file.keep();
        }
        display.result("Wrote " + path(output) + " " + output.purpose + ".");
    }

    private Path path(Output output) {
        return directory.resolve(output.file);
    }

    private static ServerConfig ownServer() {
        Path config = MachineFiles.SYSTEM.serverConfig();
        if (!Files.isReadable(config)) {
            throw new ConfigException(
                    "--existing reads " + config + "; run it as root on a server");
        }
        return ServerConfig.load(config, List.of());
    }

    private static JoinToken createWorkerToken(Optional<Duration> lifetime)
            throws IOException, InterruptedException {
        ServerConfig server = ownServer();
        var request = new TokenRoute.Request(false, lifetime, Optional.empty());
        try (var admin =
                new AdminClient(() -> Endpoint.asAdmin(server.ownApi(), server.pkiDir()))) {
            return JoinToken.parse(
                    admin.post(TokenRoute.PATH, request, TokenRoute.Created.class).token());
        }
    }
}
