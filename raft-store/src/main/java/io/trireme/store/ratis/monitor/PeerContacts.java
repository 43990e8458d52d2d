package io.trireme.store.ratis.monitor;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The changes of contact with each peer, for the status and for the log. Thread-safe. */
final class PeerContacts {
    private static final Logger LOG = LoggerFactory.getLogger(PeerContacts.class);

    /** A shorter loss of contact is not logged. */
    private static final Duration SILENCE_MIN = Duration.ofSeconds(3);

    private final Runnable onChange;
    private final Map<String, Long> failingSinceNanos = new ConcurrentHashMap<>();
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    PeerContacts(Runnable onChange) {
        this.onChange = onChange;
    }

    void responded(String peer) {
        if (failingSinceNanos.remove(peer) != null) {
            onChange.run();
        }
        if (logged.remove(peer)) {
            LOG.atInfo().addKeyValue("peer", peer).log("peer is reachable again");
        }
    }

    void failed(String peer, Object reason, long now) {
        Long since = failingSinceNanos.putIfAbsent(peer, now);
        if (since == null) {
            onChange.run();
        } else if (now - since >= SILENCE_MIN.toNanos() && logged.add(peer)) {
            LOG.atWarn()
                    .addKeyValue("peer", peer)
                    .addKeyValue("reason", reason)
                    .log("peer is unreachable; retrying");
        }
    }
}
