package io.trireme.machine.install;

import java.util.Locale;

/** The two processes of a machine. */
public enum Service {
    SERVER,
    AGENT;

    public String command() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String unit() {
        return "trireme-" + command() + ".service";
    }
}
