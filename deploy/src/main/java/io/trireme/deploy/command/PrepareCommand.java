package io.trireme.deploy.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.names.IpAddress;
import io.trireme.deploy.admin.AdminClient;
import io.trireme.deploy.admin.Endpoint;
import io.trireme.deploy.backup.NewFile;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.HostPort;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.install.MachineFiles;
import io.trireme.deploy.install.PreparedSecrets;
import io.trireme.deploy.join.JoinToken;
import io.trireme.deploy.join.TokenRoute;
import io.trireme.deploy.pki.PrivateFolder;
import io.trireme.deploy.pki.RecoveryKey;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Writes the files of an unattended installation. */
@Command(
        name = "prepare",
        description = {
            "Creates a cluster's secrets before its machines exist, for cloud-init, Terraform or Ansible.",
            "It needs neither root nor a network, and replaces no file."
        },
        sortOptions = false,
        mixinStandardHelpOptions = true)
public final class PrepareCommand implements Callable<Integer> {
    private enum Output {
        SERVER("server.secrets", "for the servers; gives control of the cluster"),
        WORKER("worker.token", "for the workers"),
        RECOVERY(RecoveryKey.FILE_NAME, "for you; a restore from the backups needs it"),
        KUBECONFIG("admin.kubeconfig", "for you; valid for a year");

        private final String file;
        private final String purpose;

        Output(String file, String purpose) {
            this.file = file;
            this.purpose = purpose;
        }
    }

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
            names = "--create-within",
            paramLabel = "DURATION",
            defaultValue = "24h",
            converter = WaitOption.Converter.class,
            description =
                    "after this time the files only join a cluster; 0 for no limit (default: ${DEFAULT-VALUE})")
    private Duration createWithin;

    @Option(names = "--dry-run", description = "print the plan, and change nothing")
    private boolean dryRun;

    @Mixin private ProgressDisplay display;

    private record Report(List<String> files, String caHash, String workerTokenId) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        Optional<HostPort> api = apiAddress.map(JoinCommand::parseAddress);
        if (api.map(HostPort::host)
                .filter(host -> host.matches("[0-9.]+") && IpAddress.findStrict(host).isEmpty())
                .isPresent()) {
            throw new ConfigException(
                    "--api-address " + apiAddress.orElseThrow() + " is not a valid IP address");
        }
        List<Output> outputs =
                Stream.of(Output.values())
                        .filter(one -> one != Output.RECOVERY || !existing)
                        .filter(one -> one != Output.KUBECONFIG || api.isPresent())
                        .toList();
        for (Output output : Output.values()) {
            if (Files.exists(path(output))) {
                throw new ConfigException(
                        path(output)
                                + " exists, and a cluster may depend on it; name another directory");
            }
        }
        Instant now = InstantSource.system().instant();
        var secrets =
                existing
                        ? PreparedSecrets.ofServer(ownServer().pkiDir())
                        : PreparedSecrets.generate(now)
                                .withFoundingDeadline(
                                        createWithin.isZero()
                                                ? Optional.empty()
                                                : Optional.of(now.plus(createWithin)));
        if (dryRun) {
            return display.dryRun(
                    directory.toString(),
                    outputs.stream().map(one -> "write " + one.file + " " + one.purpose).toList());
        }
        PrivateFolder.make(directory.toAbsolutePath());
        JoinToken worker =
                existing
                        ? createWorkerToken()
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
                        case RECOVERY -> secrets.files().files().get(RecoveryKey.FILE_NAME);
                        case KUBECONFIG -> secrets.kubeconfig(api.orElseThrow().url(), now);
                    });
        }
        display.report(
                new Report(
                        outputs.stream().map(one -> path(one).toString()).toList(),
                        secrets.caHash().toString(),
                        worker.bootstrap().id()));
        return 0;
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

    private static JoinToken createWorkerToken() throws IOException, InterruptedException {
        ServerConfig server = ownServer();
        var request = new TokenRoute.Request(false, Optional.empty(), Optional.empty());
        try (var admin =
                new AdminClient(() -> Endpoint.asAdmin(server.ownApi(), server.pkiDir()))) {
            return JoinToken.parse(
                    admin.post(TokenRoute.PATH, request, TokenRoute.Created.class).token());
        }
    }
}
