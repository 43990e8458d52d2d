package io.trireme.apiserver.audit;

/** The points in a request's life at which an event is generated. */
enum AuditStage {
    REQUEST_RECEIVED("RequestReceived"),
    RESPONSE_STARTED("ResponseStarted"),
    RESPONSE_COMPLETE("ResponseComplete"),
    PANIC("Panic");

    private final String text;

    AuditStage(String text) {
        this.text = text;
    }

    @Override
    public String toString() {
        return text;
    }
}
