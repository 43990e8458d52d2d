package io.trireme.api;

import java.util.Locale;
import java.util.ResourceBundle;

/** The version of this build, which Maven copies from the parent pom. */
public final class TriremeRelease {
    public static final String VERSION =
            ResourceBundle.getBundle("io.trireme.api.release", Locale.ROOT).getString("version");

    private TriremeRelease() {}
}
