package io.trireme.config.pki;

import java.time.Duration;
import java.util.Optional;

/** The off-site archive, as a rotation sees it: a new key goes there before it is first used. */
public interface OffSiteKeyUpload {
    /** The option and the parameter with which an operator rotates without the archive. */
    String ALLOW_UNARCHIVED = "allow-unarchived";

    /**
     * Returns why the present keys are not off site; empty if they are, or there is no such
     * archive.
     */
    Optional<String> sealKeys(Duration limit) throws InterruptedException;

    /** The message of a rotation that stops for that reason. */
    static String rejection(String reason) {
        return "the keys did not reach the off-site archive, so no new key is in use: %s. Repair the archive and repeat the command, or add --%s and accept that a restore from off site has only the old keys until then"
                .formatted(reason, ALLOW_UNARCHIVED);
    }
}
