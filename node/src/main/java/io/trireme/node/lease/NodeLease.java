package io.trireme.node.lease;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import io.trireme.client.ApiClient;
import io.trireme.client.ResourceClient;
import io.trireme.client.lease.FenceDeclaration;

import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A node's Lease in {@code kube-node-lease}, which is its heartbeat (KEP-589). For one thread. */
public final class NodeLease {
    public static final int DURATION_SECONDS = 40;
    static final String NAMESPACE = "kube-node-lease";

    private final ResourceClient<Lease> leases;
    private final String nodeName;
    private final InstantSource clock;

    /** The last response, which saves a read. Empty after a failure. */
    private Optional<Lease> known = Optional.empty();

    public NodeLease(ApiClient client, String nodeName, InstantSource clock) {
        this.leases = client.resource(Lease.class);
        this.nodeName = nodeName;
        this.clock = clock;
    }

    /**
     * Renews the Lease, or creates it. The Node with this uid owns it, unless it lists fenced pods.
     */
    public void renew(String nodeUid) throws InterruptedException {
        renew(nodeUid, DURATION_SECONDS, LeaseExtension.NONE);
    }

    /** Renews the Lease within the timing's timeout, with an extension's changes. */
    public void renew(String nodeUid, LeaseTiming timing, LeaseExtension extension)
            throws InterruptedException {
        Callable<Boolean> renewal =
                () -> {
                    renew(nodeUid, (int) timing.duration().toSeconds(), extension);
                    return true;
                };
        try (var thread = Executors.newVirtualThreadPerTaskExecutor()) {
            var _ =
                    thread.invokeAny(
                            List.of(renewal), timing.timeout().toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    "no response within " + timing.timeout().toMillis() + " ms", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(e);
        }
    }

    private void renew(String nodeUid, int durationSeconds, LeaseExtension extension)
            throws InterruptedException {
        Optional<Lease> stored = known.isPresent() ? known : leases.find(NAMESPACE, nodeName);
        known = Optional.empty();
        stored.ifPresent(extension::observe);
        Lease lease = stored.orElseGet(this::empty);
        var owner = new OwnerReference();
        owner.setApiVersion("v1");
        owner.setKind("Node");
        owner.setName(nodeName);
        owner.setUid(nodeUid);
        lease.getMetadata().setOwnerReferences(List.of(owner));
        lease.setSpec(new LeaseSpec());
        lease.getSpec().setHolderIdentity(nodeName);
        lease.getSpec().setLeaseDurationSeconds(durationSeconds);
        lease.getSpec().setRenewTime(ZonedDateTime.ofInstant(clock.instant(), ZoneOffset.UTC));
        Runnable confirmed = extension.prepare(lease);
        if (!FenceDeclaration.of(lease).isEmpty()) {
            // The promises must outlive the Node. The fenced failover controller deletes this
            // Lease.
            lease.getMetadata().setOwnerReferences(List.of());
        }
        known = Optional.of(stored.isPresent() ? leases.update(lease) : leases.create(lease));
        confirmed.run();
    }

    private Lease empty() {
        var lease = new Lease();
        lease.setMetadata(new ObjectMeta());
        lease.getMetadata().setNamespace(NAMESPACE);
        lease.getMetadata().setName(nodeName);
        return lease;
    }
}
