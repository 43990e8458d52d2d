package io.trireme.node.kubelet.server;

import io.trireme.common.pem.Pem;
import io.trireme.serving.http.ServerTls;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The TLS settings for the current serving certificate. One that is unusable is ignored. */
final class RotatingTls implements Supplier<Optional<ServerTls>> {
    private static final Logger LOG = LoggerFactory.getLogger(RotatingTls.class);

    private final Supplier<Optional<KeyMaterial>> source;
    private final Supplier<List<X509Certificate>> clientCas;

    // Guarded by this.
    private Optional<KeyMaterial> seen = Optional.empty();
    private List<X509Certificate> seenCas = List.of();
    private Optional<ServerTls> current = Optional.empty();

    RotatingTls(Supplier<Optional<KeyMaterial>> source, Supplier<List<X509Certificate>> clientCas) {
        this.source = source;
        this.clientCas = clientCas;
    }

    @Override
    public synchronized Optional<ServerTls> get() {
        var material = source.get();
        var cas = clientCas.get();
        if (material.isPresent() && !(material.equals(seen) && cas.equals(seenCas))) {
            seen = material;
            seenCas = cas;
            try {
                var chain = Pem.certificates(material.get().certificatePem());
                current =
                        Optional.of(
                                ServerTls.of(chain, Pem.privateKey(material.get().keyPem()), cas));
            } catch (IllegalArgumentException e) {
                LOG.atError()
                        .addKeyValue("error", e.getMessage())
                        .log("serving certificate is unusable");
            }
        }
        return current;
    }
}
