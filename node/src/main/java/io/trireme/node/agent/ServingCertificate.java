package io.trireme.node.agent;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.trireme.api.names.IpAddress;
import io.trireme.common.loop.Backoff;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.server.KeyMaterial;
import io.trireme.node.task.Deadline;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The kubelet's serving certificate, requested in the background and rotated. */
final class ServingCertificate implements AutoCloseable {
    /** The servers delete a request that is pending for longer. */
    private static final Duration APPROVAL_TIMEOUT = Duration.ofHours(24);

    private final CertificateRotation rotation;
    private volatile Optional<KeyMaterial> current = Optional.empty();

    private ServingCertificate(CertificateRotation rotation) {
        this.rotation = rotation;
    }

    /** Returns at once. A stored certificate is used only if API servers would accept it. */
    static ServingCertificate open(
            NodeContext node, DataDirectory directory, ApiServers servers, TrustStore trust)
            throws IOException {
        var wanted = NodeCertificate.serving(node.nodeName(), node.nodeAddress());
        var onServer = NodeCertificate.servingOnServer(node.nodeName());
        Optional<Credential> stored =
                directory
                        .find(wanted.fileName(), Credential::parse)
                        .filter(credential ->
                                wanted.matches(credential.certificate())
                                        || onServer.matches(credential.certificate()));
        var rotation =
                new CertificateRotation(wanted, directory, trust, node.clock(), node.random());
        rotation.register(node.metrics());
        var certificate = new ServingCertificate(rotation);
        stored.ifPresent(certificate::use);
        rotation.start(
                stored,
                _ ->
                        request(
                                node,
                                () -> servers.hasAddress(node.nodeAddress()) ? onServer : wanted),
                certificate::use);
        return certificate;
    }

    CertificateRotation rotation() {
        return rotation;
    }

    /** Empty until the first certificate is issued. */
    Optional<KeyMaterial> current() {
        return current;
    }

    private void use(Credential credential) {
        current = Optional.of(new KeyMaterial(credential.certificatePem(), credential.keyPem()));
    }

    private static Credential request(NodeContext node, Supplier<NodeCertificate> wanted)
            throws IOException, InterruptedException {
        var deadline = Deadline.in(APPROVAL_TIMEOUT);
        // The approver compares the request with the Node's addresses, so they must come first.
        var backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));
        var own = IpAddress.find(node.nodeAddress().getHostAddress());
        while (true) {
            List<String> reported = Retries.until(deadline, "read the Node", () -> addresses(node));
            if (reported.stream().map(IpAddress::find).anyMatch(own::equals)) {
                return CertificateRequests.obtain(
                        node.client(), wanted.get().limitedTo(reported), deadline);
            }
            Thread.sleep(backoff.next());
        }
    }

    private static List<String> addresses(NodeContext node) throws InterruptedException {
        return node.client().resource(Node.class).find("", node.nodeName()).stream()
                .flatMap(found -> Stream.ofNullable(found.getStatus()))
                .flatMap(status -> status.getAddresses().stream())
                .map(NodeAddress::getAddress)
                .toList();
    }

    @Override
    public void close() {
        rotation.close();
    }
}
