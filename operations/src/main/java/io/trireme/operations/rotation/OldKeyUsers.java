package io.trireme.operations.rotation;

import io.trireme.apiserver.User;
import io.trireme.store.StoreException;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * The users of old keys that this server has seen. Requests record them in memory, and one thread
 * copies them to the store, so that any server can list all and a restart loses little.
 */
final class OldKeyUsers {
    static final int USERS_MAX = 200;
    private static final int NAME_MAX = 300;

    /** A new user is stored at once, and a later use by a known one after this time. */
    private static final Duration STORE_PERIOD = Duration.ofSeconds(20);

    private final String server;
    private final RotationStore store;
    private final InstantSource clock;
    private volatile Optional<RotationStore.Pending> recording = Optional.empty();

    // Guarded by this. The least recent user is first.
    private final LinkedHashMap<List<String>, RotationReport.Use> uses = new LinkedHashMap<>();
    private boolean truncated;
    private Instant storeAt = Instant.MAX;

    OldKeyUsers(String server, RotationStore store, InstantSource clock) {
        this.server = server;
        this.store = store;
        this.clock = clock;
    }

    boolean isRecording() {
        return recording.isPresent();
    }

    void saw(String credential, User user) {
        Instant now = clock.instant();
        if (recording.filter(pending -> !now.isBefore(pending.since())).isEmpty()) {
            return;
        }
        String pod =
                String.join(
                        "",
                        user.extra()
                                .getOrDefault("authentication.kubernetes.io/pod-name", List.of()));
        String name = user.name().substring(0, Math.min(user.name().length(), NAME_MAX));
        add(new RotationReport.Use(credential, name, pod, now.truncatedTo(ChronoUnit.SECONDS)));
    }

    private synchronized void add(RotationReport.Use use) {
        boolean known = uses.containsKey(use.identity());
        uses.putLast(use.identity(), use);
        if (uses.size() > USERS_MAX) {
            uses.pollFirstEntry();
            truncated = true;
        }
        Instant due = known || truncated ? use.last().plus(STORE_PERIOD) : use.last();
        storeAt = due.isBefore(storeAt) ? due : storeAt;
    }

    /** Starts or ends the recording, and stores what is due. */
    void sync(Optional<RotationStore.Pending> pending) {
        if (!pending.equals(recording)) {
            recording = Optional.empty();
            reset(pending.flatMap(one -> store.findSeen(server, one.signer())));
            recording = pending;
        }
        Optional<RotationStore.Seen> due = pending.flatMap(one -> takeDue(one.signer()));
        try {
            due.ifPresent(seen -> store.putSeen(server, seen));
        } catch (StoreException e) {
            retry();
            throw e;
        }
    }

    private synchronized void reset(Optional<RotationStore.Seen> stored) {
        uses.clear();
        stored.ifPresent(seen -> seen.uses().forEach(use -> uses.put(use.identity(), use)));
        truncated = stored.filter(RotationStore.Seen::truncated).isPresent();
        storeAt = Instant.MAX;
    }

    private synchronized Optional<RotationStore.Seen> takeDue(String signer) {
        if (clock.instant().isBefore(storeAt)) {
            return Optional.empty();
        }
        storeAt = Instant.MAX;
        return Optional.of(new RotationStore.Seen(signer, List.copyOf(uses.values()), truncated));
    }

    private synchronized void retry() {
        storeAt = Instant.MIN;
    }

    /** The records of all servers, with the most recent use first. */
    RotationStore.Seen ofCluster(String signer) {
        var all =
                store.servers().stream()
                        .flatMap(name -> store.findSeen(name, signer).stream())
                        .toList();
        var latest = new LinkedHashMap<List<String>, RotationReport.Use>();
        all.stream()
                .flatMap(seen -> seen.uses().stream())
                .sorted(Comparator.comparing(RotationReport.Use::last).reversed())
                .forEach(use -> latest.putIfAbsent(use.identity(), use));
        return new RotationStore.Seen(
                signer,
                List.copyOf(latest.values()),
                all.stream().anyMatch(RotationStore.Seen::truncated));
    }
}
