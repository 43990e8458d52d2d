package io.trireme.apiserver.registry.admission;

/** A dynamic admission mechanism: the registered webhooks, or the policies of one type. */
public interface Reviewer {
    /**
     * Runs one round of mutations, and records invocations and changes.
     *
     * @throws io.trireme.api.status.ApiStatusException the request is denied
     */
    default void change(AdmissionRequest request, Reinvocation reinvocation)
            throws InterruptedException {}

    /**
     * Validates the final object.
     *
     * @throws io.trireme.api.status.ApiStatusException the request is denied
     */
    default void judge(AdmissionRequest request) throws InterruptedException {}
}
