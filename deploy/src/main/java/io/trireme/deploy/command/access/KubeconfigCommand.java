package io.trireme.deploy.command.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.names.Names;
import io.trireme.api.users.UserCertificates;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.common.pem.Pem;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.ShellText;
import io.trireme.config.pki.CertificateAuthority.Subject;
import io.trireme.config.pki.Issued;
import io.trireme.config.pki.UserCertificate;
import io.trireme.deploy.command.Addresses;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.Lifetime;
import io.trireme.deploy.command.OwnCluster;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.operations.certificates.UserRecords;
import io.trireme.operations.join.KubeconfigText;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Prints a kubeconfig. */
@Command(
        name = "kubeconfig",
        description = {
            "Prints a kubeconfig with a client certificate, by default the administrator's.",
            "Give people their own user, and grant its rights with RBAC. `trireme certificates revoke` can shut out such a user, but not the administrator."
        },
        sortOptions = false,
        mixinStandardHelpOptions = true)
public final class KubeconfigCommand implements Callable<Integer> {
    private static final Duration LIFETIME_DEFAULT = Duration.ofDays(365);

    /** The certificate ends with the CA's in any case. */
    private static final Duration UNLIMITED = Duration.ofDays(36_500);

    private static final Duration RECORD_TIMEOUT = Duration.ofSeconds(5);

    @Spec private CommandSpec spec;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "issue a certificate for this user")
    private String user;

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "a group of that user; can be repeated")
    private List<String> groups = List.of();

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description =
                    "the certificate's lifetime, such as 8h; 0 for that of the CA (default: a year)")
    private String ttl;

    @Option(
            names = "--server",
            paramLabel = "ADDRESS",
            description =
                    "the address in the kubeconfig, such as a load balancer's (default: the virtual IP, or this server's)")
    private String server;

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description = "the namespace that kubectl uses by default")
    private Optional<String> namespace = Optional.empty();

    @Mixin private ClusterTarget cluster;
    @Mixin private ReportFormat output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (namespace.filter(name -> !Names.dns1123Label(name).isEmpty()).isPresent()) {
            throw new ParameterException(
                    spec.commandLine(), "--namespace is not a valid name of a namespace");
        }
        if (user == null
                ? !groups.isEmpty()
                : user.isBlank() || groups.stream().anyMatch(String::isBlank)) {
            throw new ParameterException(
                    spec.commandLine(), "--group needs --user, and neither may be empty");
        }
        Duration lifetime =
                ttl == null ? LIFETIME_DEFAULT : Lifetime.parse(spec, ttl).orElse(UNLIMITED);
        var own = cluster.own();
        var subject =
                user == null
                        ? Subject.client("kubernetes-admin", "system:masters")
                        : Subject.client(user, groups.toArray(String[]::new));
        var issued =
                UserCertificate.issue(
                        own.pkiDir(), subject, InstantSource.system().instant(), lifetime);
        var kubeconfig =
                new KubeconfigText("https://" + address(own), Files.readAllBytes(own.ca()));
        String text =
                kubeconfig.withCertificate(
                        subject.commonName(),
                        issued.certificate().getBytes(UTF_8),
                        issued.key().getBytes(UTF_8),
                        namespace);
        if (UserCertificates.isRevocable(subject.commonName())) {
            record(issued);
        }
        output.print(
                spec.commandLine().getOut(), YamlTrees.parse(text.getBytes(UTF_8)).value(), text);
        return 0;
    }

    /**
     * The command also works while the cluster is down, and a revocation does not need the record.
     */
    private void record(UserCertificate issued) throws InterruptedException {
        try (var client = cluster.client(RECORD_TIMEOUT)) {
            new UserRecords(client::api, InstantSource.system())
                    .add(Pem.certificates(issued.certificate().getBytes(UTF_8)).getFirst());
        } catch (ApiClientException | ApiUnreachableException e) {
            spec.commandLine()
                    .getErr()
                    .printf(
                            "warning: the certificate was not recorded, so `trireme certificates list` lacks it, and it is rejected if the user was revoked in the last 5 minutes: %s%n",
                            e.getMessage())
                    .flush();
        }
    }

    private HostPort address(OwnCluster own) throws IOException {
        if (server != null) {
            HostPort address = Addresses.parseAddress(server);
            warnUnlessCertified(address.host());
            return address;
        }
        Optional<ServerConfig> config = cluster.server();
        if (config.isEmpty()) {
            return cluster.local().layout().balancer();
        }
        return config.get().virtualIp().ip().isPresent()
                ? config.get().apiForClients()
                : own.advertised().getFirst();
    }

    /** It is not an error, because another server's certificate may have the name. */
    private void warnUnlessCertified(String host) throws IOException {
        ServerConfig config = cluster.serversHere().getFirst();
        if (!Files.exists(config.apiCertificate())
                || Issued.read(config.apiCertificate()).covers(host)) {
            return;
        }
        var names = new ArrayList<>(config.certificateNames());
        names.add(host);
        var err = spec.commandLine().getErr();
        err.printf(
                "warning: the certificate of %s is not valid for %s, so kubectl will reject it. Unless that is another server's own address, run: %s%n",
                config.name(),
                host,
                cluster.hint(
                        "config set " + ShellText.quoted("tls-san=" + String.join(",", names))));
        err.flush();
    }
}
