package io.trireme.scheduler.core;

import io.trireme.scheduler.framework.ExtensionPoint;
import io.trireme.scheduler.framework.Status;

/** An error or a postponement from a plugin, which ends the pod's attempt. */
final class PluginFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean postponed;

    PluginFailure(ExtensionPoint point, Status status) {
        super(describe(point, status));
        postponed = status.code() == Status.Code.WAIT;
    }

    Status status() {
        return postponed ? Status.unresolvable(getMessage()) : Status.error(getMessage());
    }

    static String describe(ExtensionPoint point, Status status) {
        return "running "
                + point.label()
                + " plugin \""
                + status.plugin()
                + "\": "
                + status.message();
    }
}
