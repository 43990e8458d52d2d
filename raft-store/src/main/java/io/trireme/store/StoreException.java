package io.trireme.store;

/** A failure of the store, as opposed to an outcome. Its type says what the caller may assume. */
public abstract sealed class StoreException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private StoreException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * There is no leader or quorum, or this member is stopping. Nothing was applied; safe to retry.
     */
    public static final class Unavailable extends StoreException {
        private static final long serialVersionUID = 1L;

        public Unavailable(String message, Throwable cause) {
            super(message, cause);
        }

        public Unavailable(String message) {
            super(message, null);
        }
    }

    /** Too many requests are in flight. Nothing was applied; retry after a pause. */
    public static final class Overloaded extends StoreException {
        private static final long serialVersionUID = 1L;

        public Overloaded(String message) {
            super(message, null);
        }
    }

    /**
     * The store's quota is reached. Nothing was applied. Reads and deletes still work, and writes
     * resume when there is space.
     */
    public static final class NoSpace extends StoreException {
        private static final long serialVersionUID = 1L;

        public NoSpace() {
            super("the store has reached its quota; deletes and reads still work", null);
        }
    }

    /** The write may or may not have been applied. The store never retries it. */
    public static final class OutcomeUnknown extends StoreException {
        private static final long serialVersionUID = 1L;

        public OutcomeUnknown(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** The result of a read exceeds the response size limit. Read it in pages. */
    public static final class AnswerTooLarge extends StoreException {
        private static final long serialVersionUID = 1L;

        /**
         * @param bytesMax the response size limit
         */
        public AnswerTooLarge(long bytesMax) {
            super(
                    "the response would exceed %d MiB; request a smaller range or set a limit"
                            .formatted(bytesMax >> 20),
                    null);
        }
    }

    /** The request exceeds the maximum size of a log entry. */
    public static final class TooLarge extends StoreException {
        private static final long serialVersionUID = 1L;

        public TooLarge(String message) {
            super(message, null);
        }
    }
}
