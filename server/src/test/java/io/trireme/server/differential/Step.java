package io.trireme.server.differential;

/**
 * One step of a sequence. It chooses pods and nodes by their position in the {@link State}, so it
 * stays valid when other steps are removed.
 */
record Step(Type type, String text, Action action) {
    /** The result of an action that found nothing to do. */
    static final int SKIPPED = 0;

    enum Type {
        /** A change after which the controllers must keep both {@link Bounds}. */
        EDIT,
        /** An edit that first waits a second, because controllers sort by creation time. */
        EDIT_IN_NEW_SECOND,
        /** A change that may itself make pods unavailable. */
        DISRUPTION,
        /** An edit that is repeated until it has nothing to do. */
        REPEATED
    }

    /** One cluster's side of a sequence, as it is before a step. */
    record Side(Sandbox sandbox, Kubelets kubelets, State state) {}

    @FunctionalInterface
    interface Action {
        /** Returns a status code or a count, which must be the same on both sides. */
        int take(Side side) throws InterruptedException;
    }
}
