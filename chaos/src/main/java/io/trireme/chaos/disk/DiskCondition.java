package io.trireme.chaos.disk;

/** The condition of a disk that has power. */
public enum DiskCondition {
    WORKING,
    /** No file can be created or grow. */
    FULL,
    /** Nothing can be opened or changed, as on a network disk whose server is down. */
    UNREACHABLE
}
