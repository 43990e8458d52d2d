package io.trireme.chaos.disk;

/** The error with which a file system request fails, by its Linux number. */
final class Errno extends RuntimeException {
    static final int ENOENT = 2;
    static final int EINTR = 4;
    static final int EIO = 5;
    static final int ENODEV = 19;
    static final int ENOSPC = 28;
    static final int ENOSYS = 38;
    static final int ENOTEMPTY = 39;
    static final int ECONNABORTED = 103;

    private static final long serialVersionUID = 1L;

    private final int number;

    Errno(int number) {
        super("errno " + number, null, false, false);
        this.number = number;
    }

    int number() {
        return number;
    }
}
