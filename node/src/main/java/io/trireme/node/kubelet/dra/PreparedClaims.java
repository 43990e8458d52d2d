package io.trireme.node.kubelet.dra;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceHealth;
import io.fabric8.kubernetes.api.model.ResourceStatus;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.common.loop.Work;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.plugin.CdiDevices;
import io.trireme.node.kubelet.plugin.DeviceException;
import io.trireme.node.kubelet.plugin.NamedLocks;
import io.trireme.node.kubelet.plugin.PluginException;
import io.trireme.node.kubelet.plugin.PodRecords;
import io.trireme.node.kubelet.pod.ResourceLimits;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/** The ResourceClaims that this node's pods hold. Calls for one pod must not overlap. */
public final class PreparedClaims {
    private final ApiClient client;
    private final DraDrivers drivers;
    private final PodRecords<ClaimRecord> records;
    private final NamedLocks claimLocks = new NamedLocks();

    /** Makes the search for a conflict and the write one step. Never held during a call. */
    private final ReentrantLock reserving = new ReentrantLock();

    public PreparedClaims(Path kubeletDirectory, ApiClient client, DraDrivers drivers) {
        this.client = client;
        this.drivers = drivers;
        this.records = new PodRecords<>(kubeletDirectory, "claims.json", ClaimRecord[].class);
    }

    public void restore(Set<String> podUids) {
        records.restore(podUids);
    }

    public boolean isNeededBy(Pod pod) {
        return !ClaimReference.of(pod).isEmpty() || isHeldBy(pod.getMetadata().getUid());
    }

    public boolean isHeldBy(String podUid) {
        return !records.of(podUid).isEmpty();
    }

    /**
     * Prepares the claims of a pod in which nothing runs. Drivers are called even for a claim that
     * was prepared before: the call is idempotent, and a reboot undoes it.
     */
    public void prepare(Pod pod) throws InterruptedException {
        ClaimReference.requireAllGenerated(pod);
        var claims = new LinkedHashSet<ClaimRecord>();
        for (var reference : ClaimReference.of(pod)) {
            claims.addAll(ClaimRecord.of(fetch(pod, reference)));
        }
        String uid = pod.getMetadata().getUid();
        for (var held : records.of(uid)) {
            if (!claims.contains(held.withDevices(List.of()))) {
                runLocked(held, () -> unprepare(uid, held));
            }
        }
        for (var claim : claims) {
            runLocked(claim, () -> prepare(uid, claim));
        }
    }

    private void prepare(String podUid, ClaimRecord claim) throws InterruptedException {
        // Look the driver up first: a pod without a record can be deleted without the driver.
        DraDriver driver = drivers.require(claim.driver());
        reserve(podUid, claim);
        replace(podUid, claim, Stream.of(claim.withDevices(driver.prepare(claim))));
    }

    private ResourceClaim fetch(Pod pod, ClaimReference reference) throws InterruptedException {
        try {
            var claim =
                    client.resource(ResourceClaim.class)
                            .require(pod.getMetadata().getNamespace(), reference.name());
            reference.requireUsable(claim, pod);
            return claim;
        } catch (ApiClientException | ApiUnreachableException e) {
            throw new DeviceException("cannot get ResourceClaim " + reference.name(), e);
        }
    }

    private void reserve(String podUid, ClaimRecord claim) throws InterruptedException {
        reserving.lockInterruptibly();
        try {
            for (ClaimRecord held : records.ofOthers(podUid)) {
                if (claim.replaces(held)) {
                    throw new DeviceException(
                            "old ResourceClaim with same name %s and different UID %s still exists"
                                    .formatted(held.name(), held.uid()));
                }
            }
            if (records.ofOthers(podUid).stream().anyMatch(claim::conflictsWith)) {
                throw new DeviceException(
                        "another pod still holds an earlier allocation of the claim or its devices");
            }
            if (records.of(podUid).stream().noneMatch(claim::isSamePart)) {
                replace(podUid, claim, Stream.of(claim));
            }
        } finally {
            reserving.unlock();
        }
    }

    /**
     * Releases the claims of a pod in which nothing runs. A driver's failure keeps only its own
     * claims.
     */
    public void unprepare(String podUid) throws InterruptedException {
        var failures = new ArrayList<String>();
        for (var claim : records.of(podUid)) {
            try {
                runLocked(claim, () -> unprepare(podUid, claim));
            } catch (DeviceException e) {
                failures.add(e.getMessage());
            }
        }
        if (!failures.isEmpty()) {
            throw new DeviceException(String.join("; ", failures));
        }
        // This removes an unreadable file.
        records.write(podUid, List.of());
    }

    private void unprepare(String podUid, ClaimRecord claim) throws InterruptedException {
        if (records.ofOthers(podUid).stream().noneMatch(claim::isSamePart)) {
            drivers.require(claim.driver()).unprepare(claim);
        }
        replace(podUid, claim, Stream.empty());
    }

    private void replace(String podUid, ClaimRecord claim, Stream<ClaimRecord> replacement) {
        var others = records.of(podUid).stream().filter(other -> !other.isSamePart(claim));
        records.write(
                podUid,
                Stream.concat(others, replacement)
                        .sorted(Comparator.comparing(ClaimRecord::describe))
                        .toList());
    }

    private void runLocked(ClaimRecord claim, Work work) throws InterruptedException {
        try {
            claimLocks.runLocked(claim.uid(), work);
        } catch (DeviceException | PluginException e) {
            throw new DeviceException(claim.describe(), e);
        }
    }

    /** The claims of a container, with only the devices that it uses. Any thread may call it. */
    public List<ClaimRecord> claimsOf(Pod pod, String container) {
        var used = new ArrayList<ClaimRecord>();
        for (var claim : records.of(pod.getMetadata().getUid())) {
            List<String> requests =
                    ClaimReference.of(pod).stream()
                            .filter(reference -> reference.name().equals(claim.name()))
                            .flatMap(reference ->
                                    reference
                                            .requests()
                                            .getOrDefault(container, List.of())
                                            .stream())
                            .toList();
            var devices =
                    claim.devices().stream()
                            .filter(device -> requests.stream().anyMatch(device::belongsTo))
                            .toList();
            if (!devices.isEmpty()) {
                used.add(claim.withDevices(devices));
            }
        }
        return used;
    }

    /** Adds a container's CDI devices. It needs neither a driver nor the API server. */
    public void configure(Pod pod, String container, Cri.ContainerConfig.Builder config) {
        records.requireReadable(pod.getMetadata().getUid());
        for (var claim : claimsOf(pod, container)) {
            for (var device : claim.devices()) {
                device.cdiIds().forEach(id -> CdiDevices.add(id, config));
            }
        }
    }

    /**
     * The health of the prepared devices, for each entry of a container's {@code resources.claims}.
     */
    public List<ResourceStatus> healthOf(Pod pod, Container container) {
        var statuses = new ArrayList<ResourceStatus>();
        for (var use : ResourceLimits.requirements(container).getClaims()) {
            String request = Objects.requireNonNullElse(use.getRequest(), "");
            String name = "claim:" + use.getName() + (request.isEmpty() ? "" : "/" + request);
            pod.getSpec().getResourceClaims().stream()
                    .filter(entry -> entry.getName().equals(use.getName()))
                    .findFirst()
                    .flatMap(entry -> ClaimReference.findName(pod, entry))
                    .map(claim -> healthOf(pod, claim, request))
                    .filter(devices -> !devices.isEmpty())
                    .ifPresent(devices -> statuses.add(new ResourceStatus(name, devices)));
        }
        return statuses;
    }

    private List<ResourceHealth> healthOf(Pod pod, String claim, String request) {
        // Devices can share their first CDI ID, and the API rejects an ID that is listed twice.
        var byId = new TreeMap<String, ResourceHealth>();
        for (var part : records.of(pod.getMetadata().getUid())) {
            for (var device : part.devices()) {
                if (part.name().equals(claim) && device.belongsTo(request)) {
                    ResourceHealth health = drivers.health().of(part.driver(), device);
                    byId.merge(
                            health.getResourceID(),
                            health,
                            (first, next) -> first.getHealth().equals("Healthy") ? next : first);
                }
            }
        }
        return List.copyOf(byId.values());
    }
}
