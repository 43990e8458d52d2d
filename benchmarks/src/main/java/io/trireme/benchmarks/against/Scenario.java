package io.trireme.benchmarks.against;

import java.util.Locale;

/** The rows of the comparison, in the order in which they run. */
enum Scenario {
    START,
    IDLE,
    CONFIGMAP,
    GET,
    POD,
    LIST,
    WATCH,
    SECRET,
    SECRET_LIST,
    MEMORY;

    String title() {
        return name().toLowerCase(Locale.ROOT);
    }
}
