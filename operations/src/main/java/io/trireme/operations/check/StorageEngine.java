package io.trireme.operations.check;

/** The engines whose needs {@code storage-host.sh} knows. */
public enum StorageEngine {
    rook,
    longhorn
}
