package io.trireme.node.kubelet.dra;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;

/**
 * The stored record of one driver's part of a pod's ResourceClaim.
 *
 * @param exclusive the allocated devices that no other claim may have, as {@code POOL/DEVICE}
 * @param devices the driver's response; empty until the claim is prepared
 */
public record ClaimRecord(
        String namespace,
        String name,
        String uid,
        String driver,
        List<String> exclusive,
        List<Prepared> devices) {
    /**
     * @param requests empty if the device belongs to all requests
     */
    public record Prepared(String pool, String name, List<String> requests, List<String> cdiIds) {
        public Prepared {
            requireNonNull(pool, "pool");
            requireNonNull(name, "name");
            requests = List.copyOf(requests);
            cdiIds = List.copyOf(cdiIds);
        }

        /** An empty name selects the whole claim. A subrequest is named {@code REQUEST/SUB}. */
        boolean belongsTo(String request) {
            return request.isEmpty()
                    || requests.isEmpty()
                    || requests.stream().anyMatch(own -> (own + "/").startsWith(request + "/"));
        }
    }

    public ClaimRecord {
        requireNonNull(namespace, "namespace");
        requireNonNull(name, "name");
        requireNonNull(uid, "uid");
        requireNonNull(driver, "driver");
        exclusive = List.copyOf(exclusive);
        devices = List.copyOf(devices);
    }

    /** One record for each driver of an allocated claim. */
    static List<ClaimRecord> of(ResourceClaim claim) {
        var allocated = claim.getStatus().getAllocation().getDevices();
        if (allocated == null) {
            return List.of();
        }
        var byDriver = new TreeMap<String, List<String>>();
        for (var result : allocated.getResults()) {
            var exclusive = byDriver.computeIfAbsent(result.getDriver(), _ -> new ArrayList<>());
            if (!Boolean.TRUE.equals(result.getAdminAccess()) && result.getShareID() == null) {
                exclusive.add(result.getPool() + "/" + result.getDevice());
            }
        }
        var metadata = claim.getMetadata();
        return byDriver.entrySet().stream()
                .map(part ->
                        new ClaimRecord(
                                metadata.getNamespace(),
                                metadata.getName(),
                                metadata.getUid(),
                                part.getKey(),
                                part.getValue(),
                                List.of()))
                .toList();
    }

    ClaimRecord withDevices(List<Prepared> others) {
        return new ClaimRecord(namespace, name, uid, driver, exclusive, others);
    }

    boolean isSamePart(ClaimRecord other) {
        return uid.equals(other.uid) && driver.equals(other.driver);
    }

    /**
     * After a pod's forced deletion, the scheduler can give its devices to another claim, or other
     * devices to its claim, while its containers still run.
     */
    boolean conflictsWith(ClaimRecord other) {
        return isSamePart(other)
                ? !exclusive.equals(other.exclusive)
                : driver.equals(other.driver) && !Collections.disjoint(exclusive, other.exclusive);
    }

    /** Whether the other is a deleted claim of this name, which a driver may take for this one. */
    boolean replaces(ClaimRecord other) {
        return namespace.equals(other.namespace)
                && name.equals(other.name)
                && !uid.equals(other.uid);
    }

    String describe() {
        return "DRA driver " + driver + ", ResourceClaim " + name;
    }
}
