package io.trireme.scheduler;

import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ListOptions;
import io.trireme.client.ResourceType;
import io.trireme.client.informer.Informer;
import io.trireme.common.loop.Backoff;
import io.trireme.controllers.cache.MetadataTransport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Holds a new leader's decisions back until the pod informer shows all that earlier leaders wrote.
 *
 * <p>The fence makes those writes older than the term's first revision, so an informer that has
 * reached that revision has them. An informer advances only when a pod changes, though. In a quiet
 * cluster, a consistent list of the pods' metadata says how far it has to be.
 */
final class TermBarrier {
    private static final Logger log = LoggerFactory.getLogger(TermBarrier.class);
    private static final String CATCH_UP = "reading the bindings of earlier leaders";
    private static final int PAGE_SIZE = 2000;
    private static final Duration POLL = Duration.ofMillis(20);

    private final SchedulingTerm term;
    private final Informer<Pod> pods;
    private final long begin;
    private volatile boolean caughtUp;

    // Owned by the scheduling thread.
    private boolean listing;
    private boolean passed;

    TermBarrier(SchedulingTerm term, Informer<Pod> pods) {
        this.term = term;
        this.pods = pods;
        this.begin = term.client().fence().orElseThrow().begin();
    }

    /**
     * For the scheduling thread. The call that finds the informer caught up still returns false:
     * the last changes may be in the inbox, which the thread empties before it asks again.
     */
    boolean isPassed() {
        if (passed) {
            return true;
        }
        if (caughtUp || hasReached(begin)) {
            passed = true;
            term.wake();
        } else if (!listing) {
            listing = true;
            term.start("scheduler-catch-up", this::catchUp);
        }
        return false;
    }

    private void catchUp() throws InterruptedException {
        var backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));
        while (!caughtUp) {
            term.progress().started(CATCH_UP);
            try {
                awaitStoredPods();
                caughtUp = true;
            } catch (RuntimeException e) {
                log.atWarn()
                        .addKeyValue("reason", e.getMessage())
                        .log("scheduler cannot list pods, retrying");
                term.progress().failed(CATCH_UP, String.valueOf(e.getMessage()));
                caughtUp = pods.awaitRevision(Long.toString(begin), backoff.next());
            }
        }
        term.progress().finished(CATCH_UP);
        term.wake();
    }

    private void awaitStoredPods() throws InterruptedException {
        var reader =
                MetadataTransport.over(term.client())
                        .resource(
                                new ResourceType<>(
                                        PartialObjectMetadata.class, "", "v1", "pods", true));
        var stored = new HashSet<String>();
        long newest = 0;
        String next = "";
        do {
            var page = reader.list("", ListOptions.ALL.withPage(PAGE_SIZE, next));
            for (PartialObjectMetadata pod : page.items()) {
                stored.add(pod.getMetadata().getUid());
                newest = Math.max(newest, Long.parseLong(pod.getMetadata().getResourceVersion()));
            }
            next = page.continueToken();
        } while (!next.isEmpty() && !hasReached(begin));
        while (!hasReached(begin) && !(hasReached(newest) && showsOnly(stored))) {
            boolean _ = pods.awaitRevision(Long.toString(begin), POLL);
        }
    }

    /** Deletions leave no resource version in the list. */
    private boolean showsOnly(Set<String> uids) {
        return pods.list().stream().allMatch(pod -> uids.contains(pod.getMetadata().getUid()));
    }

    private boolean hasReached(long revision) {
        return Long.parseLong(pods.lastResourceVersion()) >= revision;
    }
}
