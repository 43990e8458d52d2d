package io.trireme.protection.archive;

import java.io.IOException;
import java.util.Arrays;

/** A file of an archive is cut, altered or of an unknown format. */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedFileException(String name, String why) {
        super(name + " " + why);
    }

    DamagedFileException(String name) {
        this(name, "is cut or altered");
    }

    /** Requires that a file begins with the line that names its format. */
    static void requireHeader(String name, byte[] expected, byte[] found)
            throws DamagedFileException {
        if (!Arrays.equals(expected, found)) {
            throw unknownFormat(name);
        }
    }

    static DamagedFileException unknownFormat(String name) {
        return new DamagedFileException(
                name, "is damaged, or in a format that this version cannot read");
    }
}
