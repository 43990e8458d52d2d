package io.trireme.apiserver.upstream;

/** A webhook that gave no answer to use; the message is what Kubernetes would say of it. */
public final class WebhookException extends Exception {
    private static final long serialVersionUID = 1;
    private static final int LOGGED_LENGTH_MAX = 500;

    public WebhookException(String message) {
        super(message);
    }

    /** A reason as one short line, because it may quote a whole response. */
    public static String forLog(String reason) {
        String start =
                reason.length() > LOGGED_LENGTH_MAX
                        ? reason.substring(0, LOGGED_LENGTH_MAX) + "..."
                        : reason;
        return start.replaceAll("\\p{Cntrl}+", " ");
    }
}
