package io.trireme.deploy.life;

import io.trireme.config.pki.CaFiles;
import io.trireme.config.pki.CertificateFiles;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.deploy.life.runtime.Replaces;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Supplier;

/** Faults that a test plants in the product, to show that the simulation finds them. */
public enum Defect {
    /** The finish of a CA rotation leaves the old CA trusted. */
    OLD_CA_KEPT,
    /** A start does not finish the replacement of a certificate, which only a crash reveals. */
    NO_CERTIFICATE_RECOVERY,
    /** A server reports a new recovery key that it has not stored. */
    RECOVERY_KEY_NOT_STORED;

    private static final String PKI = "io.trireme.config.pki.";
    private static final Set<Defect> PLANTED = EnumSet.noneOf(Defect.class);

    <T> T during(Supplier<T> lives) {
        PLANTED.add(this);
        try {
            return lives.get();
        } finally {
            PLANTED.remove(this);
        }
    }

    public boolean isPlanted() {
        return PLANTED.contains(this);
    }

    @Replaces(PKI + "CaFiles")
    public static void dropOld(CaFiles files, Instant now) throws IOException {
        if (!OLD_CA_KEPT.isPlanted()) {
            files.dropOld(now);
        }
    }

    @Replaces(PKI + "CertificateFiles")
    public static void recover(CertificateFiles files) throws IOException {
        if (!NO_CERTIFICATE_RECOVERY.isPlanted()) {
            files.recover();
        }
    }

    @Replaces(PKI + "RecoveryKeys")
    public static void replace(Path pkiDir, RecoveryKey next) throws IOException {
        if (!RECOVERY_KEY_NOT_STORED.isPlanted()) {
            RecoveryKeys.replace(pkiDir, next);
        }
    }
}
