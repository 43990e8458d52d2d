package io.trireme.deploy.command;

import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.deploy.cluster.ClusterLayout;
import io.trireme.deploy.cluster.JoinTokens;
import io.trireme.deploy.cluster.LocalCluster;
import io.trireme.deploy.config.DefaultRoute;
import io.trireme.deploy.config.HostPort;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.pki.ClusterPki;
import io.trireme.deploy.pki.ClusterPki.ClientFiles;
import io.trireme.node.agent.BootstrapToken;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** The commands for bootstrap tokens. */
@Command(
        name = "token",
        description = "Creates bootstrap tokens, with which nodes join.",
        subcommands = TokenCommand.Create.class,
        mixinStandardHelpOptions = true)
public final class TokenCommand {
    /** Creates a token and prints the agent's command line. */
    @Command(
            name = "create",
            description = {
                "Creates a token and prints the `trireme agent` command that joins a node with it.",
                "To revoke it: kubectl -n kube-system delete secret bootstrap-token-ID"
            },
            mixinStandardHelpOptions = true)
    static final class Create implements Callable<Integer> {
        @Spec private CommandSpec spec;
        @Mixin private RunningCluster cluster;

        @Option(
                names = "--ttl",
                paramLabel = "DURATION",
                description =
                        "the token's lifetime, such as 90s, 30m or 24h; 0 for no expiry (default:"
                                + " ${DEFAULT-VALUE})")
        private String ttl = "24h";

        @Override
        public Integer call() throws IOException, InterruptedException {
            Optional<Instant> expiration = lifetime().map(InstantSource.system().instant()::plus);
            ClientFiles admin;
            List<HostPort> dialled;
            List<HostPort> advertised;
            Optional<ServerConfig> server = cluster.server();
            if (server.isPresent()) {
                admin =
                        ClusterPki.admin(server.get().pkiDir())
                                .require("copy the operator's admin.* there");
                dialled = List.of(server.get().apiBind().reachedHere());
                advertised = List.of(advertised(server.get()));
            } else {
                LocalCluster local = cluster.local();
                admin = local.admin();
                dialled = local.layout().servers().stream().map(ClusterLayout.Member::api).toList();
                advertised = dialled;
            }
            BootstrapToken token = create(dialled, admin, expiration);
            String urls =
                    advertised.stream()
                            .map(api -> "https://" + api)
                            .collect(Collectors.joining(","));
            spec.commandLine()
                    .getOut()
                    .println(
                            "trireme agent --server %s --token %s --ca-hash %s --data-dir /var/lib/trireme-agent"
                                    .formatted(
                                            urls.contains("[") ? "'" + urls + "'" : urls,
                                            token.text(),
                                            JoinTokens.caHash(admin.ca())));
            return 0;
        }

        private Optional<Duration> lifetime() {
            if (!ttl.matches("0|[1-9][0-9]{0,5}[smh]")) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--ttl is \"" + ttl + "\", but must be like 90s, 30m or 24h, or 0");
            }
            return ttl.equals("0") ? Optional.empty() : Optional.of(Duration.parse("PT" + ttl));
        }

        private static HostPort advertised(ServerConfig server) {
            HostPort api = server.apiAdvertise();
            if (!api.isEverywhere()) {
                return api;
            }
            return DefaultRoute.address(server.serviceFamily())
                    .map(
                            address ->
                                    new HostPort(
                                            address.getHostAddress().split("%", 2)[0], api.port()))
                    .orElse(api.reachedHere());
        }

        private static BootstrapToken create(
                List<HostPort> servers, ClientFiles admin, Optional<Instant> expiration)
                throws IOException, InterruptedException {
            var urls = servers.stream().map(api -> URI.create("https://" + api)).toList();
            var tls = TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key());
            try (var transport = new HttpTransport(HttpTransportConfig.of(urls, tls))) {
                return JoinTokens.create(new ApiClient(transport), expiration);
            } catch (ApiUnreachableException | ApiClientException e) {
                throw new IOException("cannot create a token: " + e.getMessage(), e);
            }
        }
    }
}
