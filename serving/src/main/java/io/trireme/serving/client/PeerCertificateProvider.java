package io.trireme.serving.client;

import io.trireme.api.pem.PeerCertificates;

import java.io.IOException;
import java.io.InputStream;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertPath;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactorySpi;
import java.util.Collection;
import java.util.List;

/**
 * A security provider that makes the JDK's TLS parse with {@link PeerCertificates}. A handshake
 * parses the chain with the JVM's preferred factory before it asks a trust manager, and has no
 * other hook. The provider offers nothing outside {@link #during}, so listeners and the cluster's
 * own clients keep the strict parser.
 */
final class PeerCertificateProvider extends Provider {
    private static final long serialVersionUID = 1;
    private static final ScopedValue<Boolean> ACTIVE = ScopedValue.newInstance();

    static {
        Security.insertProviderAt(new PeerCertificateProvider(), 1);
    }

    private PeerCertificateProvider() {
        super("TriremePeerCertificates", "1", "X.509 certificates with empty names");
    }

    /** Runs a handshake, or a step of one, on this thread. */
    static <X extends Exception> void during(Step<X> step) throws X {
        ScopedValue.where(ACTIVE, true)
                .call(() -> {
                    step.run();
                    return null;
                });
    }

    interface Step<X extends Exception> {
        void run() throws X;
    }

    @Override
    public Service getService(String type, String algorithm) {
        if (!type.equals("CertificateFactory") || !algorithm.equals("X.509") || !ACTIVE.isBound()) {
            return null;
        }
        return new Service(this, type, algorithm, PeerFactory.class.getName(), null, null) {
            @Override
            public Object newInstance(Object parameter) {
                return new PeerFactory();
            }
        };
    }

    private static final class PeerFactory extends CertificateFactorySpi {
        @Override
        public Certificate engineGenerateCertificate(InputStream in) throws CertificateException {
            try {
                return PeerCertificates.parse(in.readAllBytes());
            } catch (IOException e) {
                throw new CertificateException(e);
            }
        }

        @Override
        public Collection<? extends Certificate> engineGenerateCertificates(InputStream in)
                throws CertificateException {
            return PeerCertificates.jdkFactory().generateCertificates(in);
        }

        @Override
        public CertPath engineGenerateCertPath(List<? extends Certificate> certificates)
                throws CertificateException {
            return PeerCertificates.jdkFactory().generateCertPath(certificates);
        }

        @Override
        public CRL engineGenerateCRL(InputStream in) throws CRLException {
            throw new CRLException("these handshakes do not check revocation");
        }

        @Override
        public Collection<? extends CRL> engineGenerateCRLs(InputStream in) throws CRLException {
            return List.of(engineGenerateCRL(in));
        }
    }
}
