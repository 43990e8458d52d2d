package io.trireme.operations.check;

import com.fasterxml.jackson.annotation.JsonValue;

import java.util.Locale;

/** The columns of the report. */
public enum Check {
    CONDITIONS,
    START,
    LOGS,
    EXEC,
    VOLUME,
    MEMORY,
    POD_TO_POD,
    SERVICE,
    NODE_PORT,
    DNS,
    API,
    CROSS_NODE,
    MTU,
    POD_TO_SERVER,
    SERVER_TO_POD;

    /** The name in the table and in JSON. */
    @JsonValue
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
