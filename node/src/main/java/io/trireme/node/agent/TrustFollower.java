package io.trireme.node.agent;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.pem.ClusterTrust;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.json.MalformedObjectException;
import io.trireme.client.json.ObjectCodec;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.node.NodeContext;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A loop that follows a CA rotation. It stores the CAs that the servers publish, has certificates
 * and tokens of earlier keys renewed, and records on the Node how far it is.
 */
final class TrustFollower implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TrustFollower.class);
    private static final Duration POLL = Duration.ofSeconds(10);
    private static final Duration RENEWAL_POLL = Duration.ofSeconds(1);

    /** After so many fast polls, a renewal is waiting for an operator. */
    private static final int RENEWAL_POLLS_MAX = 60;

    private final NodeContext node;
    private final TrustStore store;
    private final CertificateRotation client;
    private volatile Optional<CertificateRotation> serving = Optional.empty();
    private final BackgroundLoop thread = BackgroundLoop.restarting("cluster-trust", this::run);

    // Owned by the thread.
    private Optional<ClusterTrust> applied = Optional.empty();
    private String reported = "";
    private String problem = "";
    private int renewalPolls;

    private TrustFollower(NodeContext node, TrustStore store, CertificateRotation client) {
        this.node = node;
        this.store = store;
        this.client = client;
    }

    /** Start it before the parts: they may wait for an API that rejects the node's certificate. */
    static TrustFollower start(NodeContext node, TrustStore store, CertificateRotation client) {
        var follower = new TrustFollower(node, store, client);
        follower.thread.start();
        return follower;
    }

    /** Without this call nothing is recorded: the Node may belong to another kubelet. */
    void addServingCertificate(CertificateRotation certificate) {
        serving = Optional.of(certificate);
        certificate.trustChanged();
    }

    private void run() throws InterruptedException {
        while (true) {
            Duration pause = POLL;
            try {
                pause = poll();
                problem = "";
            } catch (ApiUnreachableException e) {
                // The balancer reports that.
                log.atDebug().setCause(e).log("cannot read the cluster's CAs");
            } catch (IOException
                    | ApiClientException
                    | MalformedObjectException
                    | IllegalArgumentException e) {
                boolean unregistered = e instanceof ApiClientException api && api.isNotFound();
                if (!unregistered && !e.toString().equals(problem)) {
                    problem = e.toString();
                    log.atWarn()
                            .addKeyValue("reason", problem)
                            .log("cannot follow the cluster's CAs");
                }
            }
            Thread.sleep(pause);
        }
    }

    private Duration poll() throws IOException, InterruptedException {
        ApiResponse response = node.client().call(ApiCall.get(ClusterTrust.PATH));
        if (!response.success()) {
            // With 503, the servers are between two stages of a rotation.
            return response.status() >= 500 ? POLL.dividedBy(2) : POLL;
        }
        JsonNode body = ObjectCodec.read(response.body(), JsonNode.class);
        var trust =
                new ClusterTrust(
                        body.path("cas").asString(""),
                        body.path("signer").asString(""),
                        body.path("tokenKeyId").asString(""),
                        body.path("rotated").asBoolean(false));
        if (!applied.equals(Optional.of(trust))) {
            apply(trust);
        }
        Optional<CertificateRotation> own = serving;
        boolean renewing =
                client.isOutdated() || own.filter(CertificateRotation::isOutdated).isPresent();
        if (own.isPresent() && (trust.rotated() || !reported.isEmpty())) {
            report(renewing ? ClusterTrust.RENEWING : trust.digest());
        }
        return renewing && renewalPolls++ < RENEWAL_POLLS_MAX ? RENEWAL_POLL : POLL;
    }

    private void apply(ClusterTrust trust) throws IOException {
        List<X509Certificate> before = store.cas();
        store.follow(trust);
        if (!before.equals(store.cas())) {
            log.atInfo()
                    .addKeyValue("cas", store.cas().stream().map(CaHash::of).toList())
                    .log("cluster CAs changed");
        }
        node.tokenKey().set(trust.tokenKeyId());
        client.trustChanged();
        serving.ifPresent(CertificateRotation::trustChanged);
        applied = Optional.of(trust);
        renewalPolls = 0;
    }

    /** A node with a rejected certificate cannot write, and its renewal says why. */
    private void report(String state) throws InterruptedException {
        if (!state.equals(reported) && !client.isDropped()) {
            var _ =
                    node.client()
                            .resource(Node.class)
                            .patch(
                                    ObjectKey.clusterScoped(node.nodeName()),
                                    PatchType.MERGE,
                                    Map.of(
                                            "metadata",
                                            Map.of(
                                                    "annotations",
                                                    Map.of(ClusterTrust.ANNOTATION, state))));
            reported = state;
        }
    }

    @Override
    public void close() {
        Threads.stop(thread);
    }
}
