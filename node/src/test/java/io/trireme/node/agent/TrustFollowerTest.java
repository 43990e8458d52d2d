package io.trireme.node.agent;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.pem.ClusterTrust;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.json.ObjectCodec;
import io.trireme.common.pem.Pem;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.task.Deadline;
import io.trireme.serving.http.TestPki;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;

final class TrustFollowerTest {
    private final TestPki old = new TestPki("CN=old");
    private final TestPki next = new TestPki("CN=next");
    private final ClusterTrust published =
            new ClusterTrust(
                    Pem.text(List.of(next.certificate(), old.certificate())),
                    Pem.text(List.of(next.certificate())),
                    "key",
                    true);

    @TempDir private Path root;

    private record Publisher(ApiTransport api, ClusterTrust trust) implements ApiTransport {
        @Override
        public ApiResponse call(ApiCall call) throws InterruptedException {
            return call.pathAndQuery().equals(ClusterTrust.PATH)
                    ? new ApiResponse(200, new TreeMap<>(), ObjectCodec.write(trust))
                    : api.call(call);
        }

        @Override
        public ApiStream stream(ApiCall call) throws InterruptedException {
            return api.stream(call);
        }

        @Override
        public void close() {}
    }

    private static Credential issue(TestPki ca) {
        var issued = ca.client("CN=system:node:n");
        return new Credential(List.of(issued.certificate()), issued.key());
    }

    @Test
    void nodeReportsTheTrustOnlyWhenBothCertificatesAreRenewed() throws Exception {
        try (var node = new FakeNode(api -> new Publisher(api, published));
                var directory = DataDirectory.open(root)) {
            String name = node.context.nodeName();
            node.client
                    .resource(Node.class)
                    .create(FakeNode.parse(Node.class, "{`metadata`:{`name`:`" + name + "`}}"));
            Callable<String> annotation =
                    () ->
                            node.client
                                    .resource(Node.class)
                                    .require("", name)
                                    .getMetadata()
                                    .getAnnotations()
                                    .getOrDefault(ClusterTrust.ANNOTATION, "");
            directory.write(
                    TrustStore.CA_FILE, Pem.text(List.of(old.certificate())).getBytes(UTF_8));
            var limit = Duration.ofMinutes(1);
            var store =
                    TrustStore.open(
                            new JoinConfig(
                                    List.of(URI.create("https://127.0.0.1:1")),
                                    Optional.empty(),
                                    Optional::empty,
                                    limit),
                            directory,
                            Deadline.in(limit));
            // Long before any certificate is due by its age.
            var clock = InstantSource.fixed(Instant.EPOCH);
            var approval = new Semaphore(0);
            try (var client =
                            new CertificateRotation(
                                    NodeCertificate.client(name),
                                    directory,
                                    store,
                                    clock,
                                    new Random(1));
                    var serving =
                            new CertificateRotation(
                                    NodeCertificate.servingOnServer(name),
                                    directory,
                                    store,
                                    clock,
                                    new Random(1))) {
                client.start(Optional.of(issue(old)), _ -> issue(next), _ -> {});
                serving.start(
                        Optional.of(issue(old)),
                        _ -> {
                            approval.acquire();
                            return issue(next);
                        },
                        _ -> {});
                try (var follower = TrustFollower.start(node.context, store, client)) {
                    follower.addServingCertificate(serving);

                    await().atMost(limit).until(annotation, ClusterTrust.RENEWING::equals);
                    approval.release();
                    await().atMost(limit).until(annotation, published.digest()::equals);
                }
            }
            assertTrue(node.context.tokenKey().supersedes("other"));
            assertEquals(
                    next.certificate().getSubjectX500Principal(),
                    directory
                            .find("kubelet-client.pem", Credential::parse)
                            .orElseThrow()
                            .certificate()
                            .getIssuerX500Principal());
        }
    }
}
