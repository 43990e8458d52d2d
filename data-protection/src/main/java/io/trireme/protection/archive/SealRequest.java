package io.trireme.protection.archive;

import io.trireme.config.wait.Wait;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Revision;
import io.trireme.store.Store;

import java.time.Duration;
import java.util.Optional;

/**
 * A server's request that the present keys go off site, and the uploader's response, in one key of
 * the store. The request is itself a change, and no change is uploaded before the keys of its
 * moment.
 */
record SealRequest(StoreKey key) {
    private static final String PENDING = "pending";
    private static final String DONE = "done";
    private static final String FAILING = "failing: ";
    private static final Duration POLL = Duration.ofMillis(100);

    SealRequest(Store store) {
        this(new StoreKey(store, "seal"));
    }

    /** Returns why the keys are not off site within the limit; empty once they are. */
    Optional<String> submit(Duration limit) throws InterruptedException {
        Wait wait = Wait.upTo(limit).every(POLL);
        Revision asked = key.put(PENDING);
        String state = wait.poll(() -> stateSince(asked), DONE::equals);
        if (state.equals(DONE)) {
            return Optional.empty();
        }
        return Optional.of(
                state.startsWith(FAILING)
                        ? state.substring(FAILING.length())
                        : "no server confirmed the upload within %d s; see `trireme backup status`"
                                .formatted(limit.toSeconds()));
    }

    private String stateSince(Revision asked) {
        return key.find()
                .filter(entry -> !asked.isAfter(entry.modified()))
                .map(entry -> entry.value().toUtf8())
                .orElse(PENDING);
    }

    boolean isOpen() {
        return findOpen().isPresent();
    }

    private Optional<KeyValue> findOpen() {
        return key.find().filter(entry -> !entry.value().toUtf8().equals(DONE));
    }

    /**
     * @param offSite the newest revision that can be restored from off site
     * @param problem why uploads fail; empty if they do not
     */
    void respond(long offSite, String problem) {
        findOpen()
                .ifPresent(request -> {
                    if (offSite >= request.modified().value()) {
                        var _ = key.replace(request.modified(), DONE, LeaseId.NONE);
                    } else if (!problem.isEmpty() && request.value().toUtf8().equals(PENDING)) {
                        var _ = key.replace(request.modified(), FAILING + problem, LeaseId.NONE);
                    }
                });
    }
}
