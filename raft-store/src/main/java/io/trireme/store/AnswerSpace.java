package io.trireme.store;

/** The memory budget for a response that is held until the caller has received it. */
@FunctionalInterface
public interface AnswerSpace {
    /** No limit, for responses that are consumed immediately. */
    AnswerSpace ENDLESS = _ -> {};

    /**
     * Reserves memory before the response grows.
     *
     * @param bytes the approximate growth
     * @throws StoreException.Overloaded if the budget is exhausted, which aborts the read
     */
    void take(long bytes);
}
