package io.trireme.operations.certificates;

import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.Credential;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * One certificate in use, and the files from which it is reloaded. Used by one thread at a time.
 */
public final class LoadedCertificate {
    private static final Logger log = LoggerFactory.getLogger(LoadedCertificate.class);

    /** A listener or client that presents the certificate. */
    public interface Listener {
        /** Uses the credential for new connections, or throws and keeps the previous one. */
        void use(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> cas)
                throws IOException;
    }

    private final ServerConfig.Shown files;

    private final CertificateExpiry expiry;
    private final List<Listener> listeners = new ArrayList<>();
    private Credential inUse;
    private volatile boolean signedByCa;

    /** The reason that was logged last, so that each is logged once. */
    private String rejection = "";

    private LoadedCertificate(
            ServerConfig.Shown files, CertificateExpiry expiry, Credential first) {
        this.files = files;

        this.expiry = expiry;
        this.inUse = first;
        this.signedByCa = first.isSignedByCa();
    }

    static LoadedCertificate read(ServerConfig.Shown files, CertificateExpiry expiry)
            throws IOException {
        var loaded = new LoadedCertificate(files, expiry, Credential.read(files));
        loaded.publishExpiry();
        return loaded;
    }

    boolean isOf(Path certificate) {
        return files.certificate().equals(certificate);
    }

    /** Any thread may call it. */
    boolean isSignedByCa() {
        return signedByCa;
    }

    void listen(Listener listener) {
        listeners.add(listener);
    }

    /** Returns why changed files are not in use; empty if they are. */
    String reload(Instant now) {
        try {
            var found = Credential.read(files);
            if (!found.equals(inUse)) {
                accept(found, now);
            }
            rejection = "";
        } catch (IOException | RuntimeException e) {
            String reason = e instanceof ConfigException ? e.getMessage() : e.toString();
            if (!reason.equals(rejection)) {
                rejection = reason;
                log.atWarn()
                        .addKeyValue("file", files.certificate())
                        .addKeyValue("reason", reason)
                        .log(
                                "changed certificate files rejected; the previous certificate stays in use");
            }
        }
        return rejection;
    }

    private void accept(Credential next, Instant now) throws IOException {
        next.requireReplaces(inUse, now);
        for (Listener listener : listeners) {
            listener.use(next.chain(), next.key(), next.cas());
        }
        inUse = next;
        signedByCa = next.isSignedByCa();
        publishExpiry();
        log.atInfo()
                .addKeyValue("file", files.certificate())
                .addKeyValue("expires", next.chain().getFirst().getNotAfter().toInstant())
                .log("certificate reloaded");
    }

    private void publishExpiry() {
        expiry.set(files.certificate(), inUse.chain());
        expiry.set(files.authority(), inUse.cas());
    }
}
