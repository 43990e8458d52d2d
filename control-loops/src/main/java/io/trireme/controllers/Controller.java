package io.trireme.controllers;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.client.ApiClient;
import io.trireme.client.events.ApiEventRecorder;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.queue.WorkProgress;
import io.trireme.common.loop.Backoff;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.TerminatingNamespaces;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

/**
 * A controller and the caches that it reads. It works in each of this server's terms as soon as
 * these are warm, whatever others wait for: an older API server may lack a kind.
 *
 * @param terminating where it makes nothing
 * @param user the service account that it impersonates, if any
 * @param idle its one permit is held while workers run, so that those of two terms never do at once
 */
record Controller(
        ControlLoop loop,
        RequiredInformers caches,
        TerminatingNamespaces terminating,
        Optional<String> user,
        Semaphore idle) {
    private static final Logger log = LoggerFactory.getLogger(Controller.class);

    /** The lease is given back afterwards, as these Events carry the term's fence. */
    private static final Duration LAST_EVENTS_MAX = Duration.ofMillis(100);

    private static final String START = "its start";
    private static final Duration REPORT_MIN = Duration.ofSeconds(10);
    private static final Duration REPORT_MAX = Duration.ofMinutes(10);

    Controller(ControlLoop loop, RequiredInformers caches, TerminatingNamespaces terminating) {
        this(loop, caches, terminating, Optional.empty(), new Semaphore(1));
    }

    Controller actingAs(Optional<String> account) {
        return new Controller(loop, caches, terminating, account, idle);
    }

    /**
     * Works until it is interrupted, which ends its part of the term.
     *
     * @param client fenced by the term
     */
    void work(ApiClient client, InstantSource clock, MetricRegistry metrics, WorkProgress progress)
            throws InterruptedException {
        ApiClient account = user.map(client::impersonating).orElse(client);
        ApiClient own = terminating.guard(account.countedAs(loop.name(), metrics));
        awaitCaches();
        progress.started(START);
        idle.acquire();
        try {
            var events = ApiEventRecorder.open(own, loop.component(), "", clock, metrics);
            try (var _ = loop.start(new LeaderTerm(own, events, clock).trackedBy(progress))) {
                progress.finished(START);
                new CountDownLatch(1).await();
            } catch (RuntimeException e) {
                progress.failed(START, e.toString());
                throw e;
            } finally {
                events.close(LAST_EVENTS_MAX);
            }
        } finally {
            idle.release();
        }
    }

    /** Waits until it has something to do and the caches for it, which may be never. */
    void awaitWork() throws InterruptedException {
        loop.awaitWork();
        awaitCaches();
    }

    /**
     * Rehearses on standby; holds up a term that begins meanwhile for as long as that takes.
     *
     * @param term without a server
     */
    void rehearse(LeaderTerm term) throws InterruptedException {
        if (!idle.tryAcquire()) {
            return; // At work, which is better than any rehearsal.
        }
        try {
            loop.rehearse(term);
            // What it reads it may have to write, and the first of a kind takes long to encode.
            for (HasMetadata object : caches.samples()) {
                byte[] _ = ObjectCodec.write(object);
            }
        } finally {
            idle.release();
        }
    }

    private void awaitCaches() throws InterruptedException {
        var reports = new Backoff(REPORT_MIN, REPORT_MAX);
        while (!caches.awaitSynced(reports.next())) {
            log.atInfo()
                    .addKeyValue("controller", loop.name())
                    .addKeyValue("resources", caches.unsynced())
                    .log("waiting for the controller's caches to sync");
        }
    }
}
