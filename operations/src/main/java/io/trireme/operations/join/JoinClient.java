package io.trireme.operations.join;

import static io.trireme.config.admin.AdminClient.jsonPost;

import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.api.timeline.TimelineReport;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.config.HostPort;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.pki.ClusterPki;
import io.trireme.node.agent.AgentAccess;
import io.trireme.operations.join.JoinApi.Checked;
import io.trireme.operations.join.JoinApi.Machine;
import io.trireme.operations.join.JoinApi.ServerSetup;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/**
 * The client of the {@link JoinApi}, and of the rest of the API with the same credentials. Calls
 * throw {@link ApiClientException} and {@link ApiUnreachableException}, and are not retried.
 */
public final class JoinClient implements AutoCloseable {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    private final AdminClient transport;
    private final ApiClient api;

    /**
     * @param servers tried in this order
     */
    public JoinClient(List<URI> servers, SSLContext tls) {
        this.transport = new AdminClient(Endpoint.of(servers, tls), CALL_TIMEOUT);
        this.api = new ApiClient(transport);
    }

    /** A client with the administrator's certificate from a pki-dir. */
    public static JoinClient asAdmin(List<URI> servers, Path pkiDir) throws IOException {
        var admin = ClusterPki.admin(pkiDir).require("copy the operator's admin.* there");
        return new JoinClient(
                servers, AgentAccess.mutualTls(admin.ca(), admin.certificate(), admin.key()));
    }

    public static URI url(HostPort server) {
        return URI.create("https://" + server);
    }

    public AdminClient transport() {
        return transport;
    }

    public ApiClient api() {
        return api;
    }

    public Checked check(JoinToken token, Machine machine) throws InterruptedException {
        return JoinApi.JSON.readValue(
                api.send(withToken(jsonPost(JoinApi.CHECK, machine), token)), Checked.class);
    }

    public ServerSetup setup(JoinToken token, Machine machine) throws InterruptedException {
        return JoinApi.JSON.readValue(
                api.send(withToken(jsonPost(JoinApi.SETUP, machine), token)), ServerSetup.class);
    }

    /** Returns when the new learner has nearly caught up. */
    public void addLearner(JoinApi.Member member) throws InterruptedException {
        api.send(jsonPost(JoinApi.ADD, member));
    }

    public void promote(JoinApi.Member member) throws InterruptedException {
        api.send(jsonPost(JoinApi.PROMOTE, member));
    }

    public void remove(JoinApi.Member member) throws InterruptedException {
        api.send(jsonPost(JoinApi.REMOVE, member));
    }

    /** Needs an administrator's certificate, but not the shared secrets. */
    public JoinToken createServerToken(Duration lifetime) throws InterruptedException {
        var request = new TokenRoute.Request(true, Optional.of(lifetime), Optional.empty());
        return JoinToken.parse(
                JoinApi.JSON
                        .readValue(
                                api.send(jsonPost(TokenRoute.PATH, request)),
                                TokenRoute.Created.class)
                        .token());
    }

    /** Also succeeds with a revoked certificate, which an earlier attempt may have caused. */
    public void deleteOwnNode() throws InterruptedException {
        try {
            api.send(jsonPost(JoinApi.DELETE_NODE, Map.of()));
        } catch (ApiClientException e) {
            if (!NodeClaim.isRevocation(e.status())) {
                throw e;
            }
        }
    }

    /** Whether this client has a node's certificate that the cluster has revoked. */
    public boolean isRevoked() throws InterruptedException {
        try {
            api.send(ApiCall.get("/version"));
            return false;
        } catch (ApiClientException e) {
            if (!NodeClaim.isRevocation(e.status())) {
                throw e;
            }
            return true;
        }
    }

    /** Whether the cluster does not accept this client's certificate, for whatever reason. */
    public boolean isRejected() throws InterruptedException {
        try {
            requireAuthenticated();
            return false;
        } catch (ApiClientException e) {
            if (e.code() != 401 && !e.isForbidden()) {
                throw e;
            }
            return true;
        }
    }

    /** Sends a request that every user may make, except the anonymous one. */
    public void requireAuthenticated() throws InterruptedException {
        api.send(ApiCall.get("/api"));
    }

    public void requireReady() throws InterruptedException {
        api.send(ApiCall.get("/readyz"));
    }

    /** The store's members, as the server that responds knows them. */
    public JsonNode members() throws InterruptedException {
        return JoinApi.JSON.readTree(api.send(ApiCall.get("/trireme/v1/members"))).path("members");
    }

    /** Empty if the server responds with an error. */
    public Optional<String> findClusterId() throws InterruptedException {
        try {
            return JoinApi.JSON
                    .readTree(api.send(ApiCall.get(TimelineReport.PATH)))
                    .path("clusterId")
                    .stringValueOpt();
        } catch (ApiClientException _) {
            return Optional.empty();
        }
    }

    private static ApiCall withToken(ApiCall call, JoinToken token) {
        return call.withHeader("authorization", "Bearer " + token.bootstrap().text());
    }

    @Override
    public void close() {
        transport.close();
    }
}
