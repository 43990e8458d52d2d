package io.trireme.config.pki;

import io.trireme.api.text.Sha256;
import io.trireme.common.pem.Pem;
import io.trireme.common.pem.PemBlock;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The secret from which the elections of movable addresses derive their keys. It is the SHA-256 of
 * the cluster's first service account key. A CA rotation carries it over in {@code sa.key}, because
 * machines with different keys would take the same address.
 */
public final class ElectionSecret {
    private static final String TYPE = "TRIREME ELECTION SECRET";

    private ElectionSecret() {}

    public static byte[] read(Path pkiDir) throws IOException {
        Path file = ClusterPki.tokenKey(pkiDir);
        for (var block : PemBlock.all(Pem.readText(file))) {
            if (block.type().equals(TYPE)) {
                return block.der();
            }
        }
        return Sha256.of(PemFiles.readPrivateKey(file).getEncoded());
    }

    /** The text to append to a new {@code sa.key}. */
    static String pem(Path pkiDir) throws IOException {
        return Pem.text(TYPE, read(pkiDir));
    }
}
