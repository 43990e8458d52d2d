package io.trireme.controllers.attachdetach;

import java.time.Duration;

/** The next step for one volume on one node. */
final class AttachmentPlan {
    /** After this time a volume is detached from a node that is not ready, as in Kubernetes. */
    static final Duration UNMOUNT_WAIT_MAX = Duration.ofMinutes(6);

    enum Step {
        NONE,
        /** A new pod needs a volume that the fence has released. */
        CANCEL_RELEASE,
        ATTACH,
        /** The volume allows one node, and another has it. */
        WAIT_FOR_OTHER_NODE,
        WAIT_FOR_ATTACHER,
        LIST_AS_ATTACHED,
        WAIT_FOR_UNMOUNT,
        UNLIST,
        DETACH
    }

    private AttachmentPlan() {}

    /**
     * @param heldElsewhere whether the volume allows one node, and has an attachment for another
     * @param unwantedFor the time since the node's last pod stopped needing the volume
     */
    static Step next(AttachmentState state, boolean heldElsewhere, Duration unwantedFor) {
        if (state.isReleaseOutdated()) {
            return Step.CANCEL_RELEASE;
        }
        if (state.node().filter(node -> !AttachmentState.isManaged(node)).isPresent()) {
            return Step.NONE;
        }
        return state.isWanted() ? wanted(state, heldElsewhere) : unwanted(state, unwantedFor);
    }

    private static Step wanted(AttachmentState state, boolean heldElsewhere) {
        if (state.isAttached()) {
            return state.isListed() ? Step.NONE : Step.LIST_AS_ATTACHED;
        }
        if (state.isListed()) {
            return Step.UNLIST;
        }
        if (state.attachment().isPresent()) {
            return state.isDetaching() ? Step.NONE : Step.WAIT_FOR_ATTACHER;
        }
        return heldElsewhere ? Step.WAIT_FOR_OTHER_NODE : Step.ATTACH;
    }

    private static Step unwanted(AttachmentState state, Duration unwantedFor) {
        if (!state.isListed() && (state.attachment().isEmpty() || state.isDetaching())) {
            return Step.NONE;
        }
        boolean forced =
                state.isOutOfService()
                        || state.isReleased()
                        || (!state.isNodeReady()
                                && !state.needsProof()
                                && unwantedFor.compareTo(UNMOUNT_WAIT_MAX) >= 0);
        if (state.mayBeMounted() && !forced) {
            return Step.WAIT_FOR_UNMOUNT;
        }
        return state.isListed() ? Step.UNLIST : Step.DETACH;
    }
}
