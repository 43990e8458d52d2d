package io.trireme.store.ratis.monitor;

import io.trireme.store.health.Symptom;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** The peers whose state or history differed when it was last compared. Thread-safe. */
public final class DifferingPeers {
    /**
     * Long enough to depose a leader. A hash in the log may be older than its member's repair, so
     * the exclusion expires.
     */
    static final Duration HASH_EXCLUSION = Duration.ofSeconds(30);

    private final LongSupplier nanoTime;
    private final Set<String> forked = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> wrongHashNanos = new ConcurrentHashMap<>();

    public DifferingPeers(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    public void markForked(String member) {
        forked.add(member);
    }

    /** Records how a hash that a peer has reported compares with the majority's. */
    public void hashCompared(String member, boolean differs) {
        if (differs) {
            wrongHashNanos.put(member, nanoTime.getAsLong());
        } else {
            markSame(member);
        }
    }

    public void markSame(String member) {
        forked.remove(member);
        wrongHashNanos.remove(member);
    }

    public void retainAll(Collection<String> members) {
        forked.retainAll(members);
        wrongHashNanos.keySet().retainAll(members);
    }

    public Map<String, Symptom> symptoms() {
        var symptoms = new TreeMap<String, Symptom>();
        wrongHashNanos.keySet().forEach(peer -> symptoms.put(peer, Symptom.DAMAGED));
        forked.forEach(peer -> symptoms.put(peer, Symptom.DIFFERS));
        return symptoms;
    }

    /** Whether a peer's entries and requests for votes must be rejected. */
    boolean excludes(String member) {
        Long since = wrongHashNanos.get(member);
        return forked.contains(member)
                || (since != null && nanoTime.getAsLong() - since < HASH_EXCLUSION.toNanos());
    }
}
