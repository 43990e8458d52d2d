package io.trireme.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.trireme.client.Fence;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One Lease and its fence, as the API server keeps them; it checks that it takes no wrong write.
 */
final class SimulatedServer {
    private final long seed;

    /** Every state of the Lease so far, the absent one first; caches lag behind in it. */
    private final List<Optional<Lease>> history = new ArrayList<>(List.of(Optional.empty()));

    /** The fence's token of each holder's identity. */
    private final Map<String, Long> tokens = new HashMap<>();

    private long revision;
    private long fenceRevision;
    private long lastAcceptedFence;

    /**
     * @param seed to be told when something is wrong
     */
    SimulatedServer(long seed) {
        this.seed = seed;
    }

    Optional<Lease> lease() {
        return history.getLast();
    }

    List<Optional<Lease>> history() {
        return Collections.unmodifiableList(history);
    }

    /** Empty when refused. */
    Optional<Lease> write(ElectionStep.Write write) {
        var present = lease();
        boolean fits =
                write.create()
                        ? present.isEmpty()
                        : present.map(SimulatedServer::version)
                                .equals(Optional.of(version(write.lease())));
        if (!fits) {
            return Optional.empty();
        }
        revision++;
        if (!present.map(LeaseRecords::holder)
                .equals(Optional.of(LeaseRecords.holder(write.lease())))) {
            fenceRevision = revision;
            tokens.put(LeaseRecords.holder(write.lease()), revision);
        }
        store(write.lease());
        return lease();
    }

    private void store(Lease lease) {
        history.add(
                Optional.of(
                        new LeaseBuilder(lease)
                                .editMetadata()
                                .withResourceVersion(Long.toString(revision))
                                .endMetadata()
                                .build()));
    }

    /** Someone annotates the Lease: another version, the same fence. */
    void annotate() {
        lease().ifPresent(lease -> {
            revision++;
            store(lease);
        });
    }

    /** A term that begins with another token than its holder's can write nothing. */
    void requireTokenOf(String identity, Fence fence) {
        assertEquals(
                Long.toString(tokens.get(identity)),
                fence.token(),
                "token of a term, seed " + seed);
    }

    private static String version(Lease lease) {
        return lease.getMetadata().getResourceVersion();
    }

    /** A leader's write of something else: refused unless its fence is the present one. */
    void fencedWrite(String who, Fence fence) {
        long token = Long.parseLong(fence.token());
        if (token != fenceRevision) {
            return;
        }
        String holder = LeaseRecords.holder(lease().orElseThrow());
        assertEquals(who, Leadership.holderName(holder), "accepted write, seed " + seed);
        assertTrue(
                token >= lastAcceptedFence,
                "a write of an older term came after one of a newer, seed " + seed);
        lastAcceptedFence = token;
    }
}
