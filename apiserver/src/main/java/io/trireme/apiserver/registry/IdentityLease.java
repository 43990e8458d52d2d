package io.trireme.apiserver.registry;

import io.trireme.api.text.Sha256;
import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.write.Deletion;
import io.trireme.apiserver.registry.write.SystemObjects;
import io.trireme.common.loop.Work;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreStatus;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the Lease in {@code kube-system} by which everybody sees that this API server lives
 * (KEP-1965), as long as it does. Of several servers the one whose store leads takes away those of
 * servers that are gone for good.
 */
public final class IdentityLease implements Work {
    private static final String NAMESPACE = "kube-system";
    private static final String LABEL = "apiserver.kubernetes.io/identity";
    private static final String SERVER = "kube-apiserver";
    private static final Duration LENGTH = Duration.ofHours(1);
    private static final Duration RENEWAL = Duration.ofSeconds(10);

    /** As many bytes of its hash name a server as in Kubernetes. */
    private static final int HASH_BYTES = 16;

    private static final String BASE32 = "abcdefghijklmnopqrstuvwxyz234567";

    private final Store store;
    private final SystemObjects objects;
    private final Resource leases;
    private final Deletion deletion;
    private final RegistryConfig.Identity server;
    private final Clock clock;
    private final String holder;
    private long dueNanos;

    /** The servers' Leases as of the last round, by name. */
    private Map<String, Sighting> sightings = Map.of();

    /** A Lease expires at that time unless it changes. */
    private record Sighting(Revision revision, long expiresNanos) {}

    IdentityLease(
            Store store,
            SystemObjects objects,
            Resource leases,
            Deletion deletion,
            RegistryConfig.Identity server,
            Clock clock) {
        this.store = store;
        this.objects = objects;
        this.leases = leases;
        this.deletion = deletion;
        this.server = server;
        this.clock = clock;
        dueNanos = clock.nanoTime();
        holder = name(server.name()) + "_" + clock.uid();
    }

    /**
     * {@code apiserver-} and a hash. In Kubernetes that is the host's name's, so two servers on one
     * machine would be one.
     */
    public static String name(String server) {
        byte[] hash = Sha256.of(server);
        var name = new StringBuilder("apiserver-");
        int bits = 0;
        int held = 0;
        for (int i = 0; i < HASH_BYTES; i++) {
            held = (held << Byte.SIZE) | (hash[i] & 0xff);
            bits += Byte.SIZE;
            for (; bits >= 5; bits -= 5) {
                name.append(BASE32.charAt((held >> (bits - 5)) & 31));
            }
        }
        return name.append(BASE32.charAt((held << (5 - bits)) & 31)).toString();
    }

    @Override
    public void run() throws InterruptedException {
        long now = clock.nanoTime();
        if (now - dueNanos < 0) {
            return;
        }
        objects.keep(
                SystemObjects.object(
                        "coordination.k8s.io/v1", "Lease", NAMESPACE, name(server.name())),
                this::renew);
        deleteExpired(now);
        dueNanos = now + RENEWAL.toNanos();
    }

    private void deleteExpired(long now) throws InterruptedException {
        boolean leads = store.status().role() == StoreStatus.Role.LEADER;
        var seen = new HashMap<String, Sighting>();
        for (var lease : leases.cache().snapshot().namespace(NAMESPACE)) {
            if (SERVER.equals(lease.labels().get(LABEL))) {
                var sighting = sighting(lease, now);
                seen.put(lease.name(), sighting);
                if (leads && now - sighting.expiresNanos() >= 0) {
                    // Unless its server is back and has renewed it meanwhile.
                    deletion.deleteSeen(leases, lease);
                }
            }
        }
        sightings = seen;
    }

    /** Only a Lease that is older than this process is aged by its renewTime, and only once. */
    private Sighting sighting(CachedObject lease, long now) {
        var before = sightings.get(lease.name());
        if (before != null && before.revision().equals(lease.revision())) {
            return before;
        }
        long left = LENGTH.toSeconds();
        if (sightings.isEmpty()) {
            var end = LeaseEnd.of(StoredObject.of(lease).tree());
            left = Math.clamp(Duration.between(clock.now(), end).toSeconds(), 0, left);
        }
        return new Sighting(lease.revision(), now + TimeUnit.SECONDS.toNanos(left));
    }

    private void renew(ObjectNode lease) {
        ObjectMeta.labels(lease).put(LABEL, SERVER).put("kubernetes.io/hostname", server.host());
        ObjectMeta.of(lease)
                .withObjectProperty("annotations")
                .put("kubernetes.io/peer-advertise-address", server.address());
        lease.withObjectProperty("spec")
                .put("holderIdentity", holder)
                .put("leaseDurationSeconds", LENGTH.toSeconds())
                .put("renewTime", clock.micros());
    }
}
