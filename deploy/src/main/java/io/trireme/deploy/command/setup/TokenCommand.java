package io.trireme.deploy.command.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.names.Names;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.config.HostPort;
import io.trireme.config.ShellText;
import io.trireme.config.admin.AdminClient;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.Lifetime;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.operations.join.ClusterTokens;
import io.trireme.operations.join.JoinToken;
import io.trireme.operations.join.KubeconfigText;
import io.trireme.operations.join.TokenRoute;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands for join tokens. */
@Command(
        name = "token",
        description = "Creates, lists and revokes the tokens with which machines join.",
        subcommands = {
            TokenCommand.Create.class,
            TokenCommand.ListAll.class,
            TokenCommand.Revoke.class
        },
        mixinStandardHelpOptions = true)
public final class TokenCommand {
    /** The options and the connection that the subcommands have in common. */
    static final class Connection {

        @Mixin private ClusterTarget cluster;
        @Mixin private ProgressDisplay display;

        @Mixin private TimeoutOption timeoutOption;

        interface Call<T> {
            T run(AdminClient admin) throws IOException, InterruptedException;
        }

        <T> T call(String goal, Call<T> call) throws IOException, InterruptedException {

            try (var client = cluster.client(timeoutOption.orElse(Duration.ofSeconds(30)))) {
                return call.run(client);
            } catch (ApiUnreachableException | ApiClientException e) {
                throw new IOException("cannot " + goal + ": " + e.getMessage(), e);
            }
        }

        int print(Object report, String text) {
            display.report(report, text.stripTrailing() + "\n");
            return 0;
        }

        int dryRun(String step) {
            return display.dryRun(cluster.name(), List.of(step));
        }
    }

    /** Creates a token and prints the way to use it. */
    @Command(
            name = "create",
            description = {
                "Creates a token and prints the command that joins a machine with it: by default `trireme agent`, which runs a node in the foreground."
            },
            mixinStandardHelpOptions = true)
    static final class Create implements Callable<Integer> {
        @Spec private CommandSpec spec;
        @Mixin private Connection connection;

        @Option(
                names = "--server",
                description =
                        "print `trireme join` for a server; this token gives control of the cluster")
        private boolean server;

        @Option(names = "--worker", description = "print `trireme join` for a worker")
        private boolean worker;

        @Option(
                names = "--kubelet",
                description = "print a bootstrap kubeconfig for a stock kubelet")
        private boolean kubelet;

        @Option(
                names = "--node",
                paramLabel = "NAME",
                description =
                        "also let the token take over this existing node, as for a reinstalled machine; the join revokes the node's old certificates")
        private Optional<String> node = Optional.empty();

        @Option(
                names = "--ttl",
                paramLabel = "DURATION",
                description =
                        "the token's lifetime, such as 90s, 30m or 24h; 0 for no expiry (default: ${DEFAULT-VALUE})")
        private String ttl = "24h";

        @Option(names = "--dry-run", description = "print the plan, and change nothing")
        private boolean dryRun;

        /**
         * @param usage the command line or the kubeconfig
         */
        private record Report(
                String id, String token, String bootstrapToken, String caHash, String usage) {}

        @Override
        public Integer call() throws IOException, InterruptedException {
            if (Stream.of(server, worker, kubelet).filter(chosen -> chosen).count() > 1) {
                throw new ParameterException(
                        spec.commandLine(), "pass only one of --server, --worker and --kubelet");
            }
            if (node.isPresent() && !Names.dns1123Subdomain(node.get()).isEmpty()) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--node must be a node's name, as `kubectl get nodes` shows it");
            }
            var request = new TokenRoute.Request(server, Lifetime.parse(spec, ttl), node);
            if (dryRun) {
                return connection.dryRun(
                        "create a token for a %s%s, which %s"
                                .formatted(
                                        server ? "server" : "worker",
                                        node.map(name -> " that may take over the node " + name)
                                                .orElse(""),
                                        request.lifetime().isPresent()
                                                ? "expires in " + ttl
                                                : "does not expire"));
            }
            TokenRoute.Created created =
                    connection.call("create a token", admin -> create(request, admin));
            JoinToken token = JoinToken.parse(created.token());
            var report =
                    new Report(
                            token.bootstrap().id(),
                            token.text(),
                            token.bootstrap().text(),
                            token.caHash().toString(),
                            usage(token, created));
            return connection.print(report, report.usage());
        }

        /** With the cluster's files, the printed command names this machine's servers. */
        private TokenRoute.Created create(TokenRoute.Request request, AdminClient admin)
                throws IOException, InterruptedException {
            ClusterTarget cluster = connection.cluster;
            return cluster.isRemote()
                    ? admin.post(TokenRoute.PATH, request, TokenRoute.Created.class)
                    : request.create(
                            admin.api(),
                            cluster.pkiDir(),
                            cluster.own().advertised(),
                            InstantSource.system().instant());
        }

        private String usage(JoinToken token, TokenRoute.Created created) {
            HostPort first = HostPort.parse(created.servers().getFirst().toString()).orElseThrow();
            if (server || worker) {
                return token.command(first);
            }
            if (kubelet) {
                return new KubeconfigText("https://" + first, created.ca().getBytes(UTF_8))
                        .withToken("kubelet-bootstrap", token.bootstrap().text());
            }
            String urls =
                    created.servers().stream().map(URI::toString).collect(Collectors.joining(","));
            return "trireme agent --server %s --token %s --ca-hash %s --data-dir /var/lib/trireme-agent"
                    .formatted(ShellText.quoted(urls), token.bootstrap().text(), token.caHash());
        }
    }

    /** Lists the tokens. */
    @Command(
            name = "list",
            description = "Lists the tokens, without their secrets.",
            mixinStandardHelpOptions = true)
    static final class ListAll implements Callable<Integer> {
        private static final String ROW = "%-6s  %-7s  %s%n";

        @Mixin private Connection connection;

        @Override
        public Integer call() throws IOException, InterruptedException {
            var tokens =
                    connection.call("list the tokens", admin -> ClusterTokens.list(admin.api()));
            var table = new StringBuilder(ROW.formatted("ID", "JOINS", "EXPIRES"));
            tokens.forEach(token ->
                    table.append(
                            ROW.formatted(
                                    token.id(),
                                    token.joins(),
                                    token.expires().isEmpty() ? "never" : token.expires())));
            return connection.print(Map.of("tokens", tokens), table.toString());
        }
    }

    /** Revokes a token. */
    @Command(
            name = "revoke",
            description = "Revokes a token. Machines that have joined with it stay.",
            mixinStandardHelpOptions = true)
    static final class Revoke implements Callable<Integer> {
        @Spec private CommandSpec spec;
        @Mixin private Connection connection;

        @Parameters(
                paramLabel = "ID",
                description = "the token's first six characters, or all of it")
        private String token;

        @Option(names = "--dry-run", description = "print the plan, and change nothing")
        private boolean dryRun;

        @Override
        public Integer call() throws IOException, InterruptedException {
            String id = token.strip().split("\\.", 2)[0];
            if (!id.matches("[a-z0-9]{6}")) {
                throw new ParameterException(
                        spec.commandLine(),
                        "a token's ID is six lowercase letters or digits; see: trireme token list");
            }
            if (!connection.call(
                    "revoke the token",
                    admin -> dryRun ? exists(admin, id) : ClusterTokens.revoke(admin.api(), id))) {
                throw new IOException("there is no token " + id + "; see: trireme token list");
            }
            return dryRun
                    ? connection.dryRun("revoke the token " + id)
                    : connection.print(Map.of("revoked", id), "Token " + id + " is revoked.");
        }

        private static boolean exists(AdminClient admin, String id) throws InterruptedException {
            return ClusterTokens.list(admin.api()).stream().anyMatch(one -> one.id().equals(id));
        }
    }
}
