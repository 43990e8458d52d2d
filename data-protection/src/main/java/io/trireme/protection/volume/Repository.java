package io.trireme.protection.volume;

import io.trireme.api.text.Sha256;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;

import java.io.IOException;
import java.util.regex.MatchResult;

/**
 * A restic repository, for one volume, recovery key and holder of a node's name.
 *
 * @param archive the directory of the off-site archive that it belongs to
 * @param holder changes when the volume moves, or its node's certificates are revoked
 */
public record Repository(String archive, String volume, String keyId, String holder) {
    /** Matches {@link #path}. */
    static final String PATH =
            "(trireme-[\\w-]+)/volumes/(pvc-[a-z0-9-]+)/([0-9a-f]{16})-([0-9a-f]{8})";

    static Repository of(MatchResult path) {
        return new Repository(path.group(1), path.group(2), path.group(3), path.group(4));
    }

    /** The directory below {@code archive-url}. */
    public String path() {
        return archive + "/volumes/" + name();
    }

    String name() {
        return volume + "/" + keyId + "-" + holder;
    }

    /**
     * The password, which a user can compute with {@code sha256sum}.
     *
     * @throws IOException if the repository's recovery key is none of these
     */
    String password(RecoveryKeys keys) throws IOException {
        RecoveryKey key =
                keys.find(keyId)
                        .orElseThrow(() ->
                                new IOException(
                                        "the copies in %s need the recovery key %s"
                                                .formatted(path(), keyId)));
        return Sha256.hex(name() + " " + key.text().strip());
    }
}
