package io.trireme.scheduler.extender;

/** A call of an extender that failed or returned an invalid response. */
final class ExtenderException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ExtenderException(String extender, String problem) {
        super("extender " + extender + ": " + problem);
    }
}
