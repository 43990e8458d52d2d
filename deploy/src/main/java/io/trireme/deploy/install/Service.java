package io.trireme.deploy.install;

import java.util.Locale;

/** The two processes of a machine. */
enum Service {
    SERVER,
    AGENT;

    String command() {
        return name().toLowerCase(Locale.ROOT);
    }

    String unit() {
        return "trireme-" + command() + ".service";
    }
}
