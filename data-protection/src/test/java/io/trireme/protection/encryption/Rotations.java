package io.trireme.protection.encryption;

import java.util.Optional;

/** Key rotation for the tests of other packages. */
public final class Rotations {
    private Rotations() {}

    public static void begin(Encryption encryption) {
        var _ = encryption.rotate(Optional.empty());
    }
}
