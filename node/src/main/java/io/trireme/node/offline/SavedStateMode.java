package io.trireme.node.offline;

/** The data that an agent may keep on disk for a start without a control plane. */
public enum SavedStateMode {
    NONE,
    NO_SECRETS,
    ALL
}
