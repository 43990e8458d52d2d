package io.trireme.deploy.pki;

import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

import java.util.regex.Pattern;

/** Password hashes as {@code htpasswd -B} writes them. */
public final class Bcrypt {
    /** A higher cost would take seconds to check. */
    public static final Pattern HASH =
            Pattern.compile("\\$2[aby]\\$(0[4-9]|1[0-2])\\$[./A-Za-z0-9]{53}");

    private static final int PASSWORD_BYTES_MAX = 72;

    private Bcrypt() {}

    /** Whether the text has a hash of the password. */
    public static boolean isHashedIn(String text, byte[] password) {
        return password.length <= PASSWORD_BYTES_MAX
                && HASH.matcher(text)
                        .results()
                        .anyMatch(hash -> OpenBSDBCrypt.checkPassword(hash.group(), password));
    }
}
