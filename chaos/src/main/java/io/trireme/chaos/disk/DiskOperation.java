package io.trireme.chaos.disk;

/**
 * A change or a sync that a disk is about to perform.
 *
 * @param path from the disk's root, such as {@code /state/CURRENT}; the target of a rename. That of
 *     a synced directory ends with a slash
 */
public record DiskOperation(Kind kind, String path) {
    public enum Kind {
        CREATE,
        WRITE,
        TRUNCATE,
        RENAME,
        DELETE,
        SYNC
    }

    /** Whether it is of this kind, and its whole path matches a regular expression. */
    public boolean is(Kind wanted, String pathPattern) {
        return kind == wanted && path.matches(pathPattern);
    }
}
