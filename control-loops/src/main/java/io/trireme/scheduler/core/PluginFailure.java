package io.trireme.scheduler.core;

import io.trireme.scheduler.framework.ExtensionPoint;
import io.trireme.scheduler.framework.Status;

/** An error status of a plugin, which ends the pod's attempt. */
final class PluginFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    PluginFailure(ExtensionPoint point, Status status) {
        super(describe(point, status));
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
