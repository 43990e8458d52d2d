package io.trireme.store.ratis.files;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes parts of a member where nothing may keep the others from being closed too. */
public final class Closing {
    private static final Logger LOG = LoggerFactory.getLogger(Closing.class);

    private Closing() {}

    /**
     * Closes what was opened before a failure; another failure is only added to it.
     *
     * @param opened null if it did not come to that
     */
    public static void after(Exception failure, AutoCloseable opened) {
        if (opened == null) {
            return;
        }
        try {
            opened.close();
        } catch (Exception e) {
            failure.addSuppressed(e);
        }
    }

    public static void logged(AutoCloseable opened) {
        try {
            opened.close();
        } catch (Exception e) {
            LOG.atWarn().setCause(e).log("store component failed to close");
        }
    }
}
