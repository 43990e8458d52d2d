package io.trireme.api.quota;

import io.trireme.api.kinds.Fields;
import io.trireme.api.quantity.Quantity;

import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Claims of devices and how many they may get of each class. The devices also count as requests for
 * their class's extended resources (KEP-5004).
 */
record DeviceClaimUsage(RelatedObjects related) implements Usage {
    private static final String COUNT = "count/resourceclaims.resource.k8s.io";
    private static final String DEVICES = ".deviceclass.resource.k8s.io/devices";
    private static final String FOR_POD = "resource.kubernetes.io/extended-resource-claim";

    /** No claim gets more, so one for all devices is counted as so many. */
    private static final long DEVICES_MAX = 32;

    @Override
    public Usage among(RelatedObjects others) {
        return new DeviceClaimUsage(others);
    }

    @Override
    public boolean changes(String subresource) {
        return false;
    }

    @Override
    public boolean counts(String name) {
        return name.equals(COUNT) || name.endsWith(DEVICES) || PodUsage.isExtendedRequest(name);
    }

    @Override
    public SortedMap<String, Quantity> of(ObjectNode claim) {
        return of(claim, pod -> new PodUsage().of(pod));
    }

    @Override
    public SortedMap<String, Quantity> of(ObjectNode claim, Instant now) {
        return of(claim, pod -> new PodUsage().of(pod, now));
    }

    private SortedMap<String, Quantity> of(
            ObjectNode claim, Function<ObjectNode, Map<String, Quantity>> podUsage) {
        var usage = new TreeMap<String, Quantity>();
        usage.put(COUNT, Quantity.of(1));
        devicesByClass(claim)
                .forEach((name, amount) -> {
                    usage.put(name + DEVICES, amount);
                    usage.put(PodUsage.REQUESTS + PodUsage.DEVICE_CLASS + name, amount);
                    related.deviceClass()
                            .apply(name)
                            .map(found -> Fields.text(found, "spec", "extendedResourceName"))
                            .filter(resource -> !resource.isEmpty())
                            .ifPresent(resource ->
                                    usage.merge(
                                            PodUsage.REQUESTS + resource, amount, Quantity::add));
                });
        // The pod's own requests are charged already.
        findRequestingPod(claim)
                .map(podUsage)
                .orElse(Map.of())
                .forEach((name, charged) ->
                        usage.computeIfPresent(
                                name,
                                (_, amount) ->
                                        amount.compareTo(charged) > 0
                                                ? amount.add(charged.negate())
                                                : null));
        return usage;
    }

    /**
     * The pod whose extended resources the claim provides. Anyone can write the annotation, so a
     * pod covers only the claim that its status names, and until then its oldest.
     */
    private Optional<ObjectNode> findRequestingPod(ObjectNode claim) {
        return findOwner(claim)
                .flatMap(owner -> related.pod().apply(Fields.text(owner, "name")))
                .filter(pod -> isOwnedBy(claim, pod) && covers(pod, claim));
    }

    private boolean covers(ObjectNode pod, ObjectNode claim) {
        String named =
                Fields.text(pod, "status", "extendedResourceClaimStatus", "resourceClaimName");
        if (!named.isEmpty()) {
            return named.equals(Fields.text(claim, "metadata", "name"));
        }
        var age =
                Comparator.comparing((ObjectNode one) ->
                                Fields.text(one, "metadata", "creationTimestamp"))
                        .thenComparing(one -> Fields.text(one, "metadata", "name"));
        boolean isNew = Fields.empty(claim.path("metadata"), "resourceVersion");
        return related.claims().get().stream()
                .noneMatch(
                        other -> isOwnedBy(other, pod) && (isNew || age.compare(other, claim) < 0));
    }

    private static boolean isOwnedBy(ObjectNode claim, ObjectNode pod) {
        return findOwner(claim)
                .filter(owner ->
                        Fields.text(owner, "uid").equals(Fields.text(pod, "metadata", "uid")))
                .isPresent();
    }

    private static Optional<ObjectNode> findOwner(ObjectNode claim) {
        if (!Fields.text(claim, "metadata", "annotations", FOR_POD).equals("true")) {
            return Optional.empty();
        }
        return Fields.objects(claim, "metadata", "ownerReferences").stream()
                .filter(owner ->
                        Fields.flag(owner, "controller")
                                && Fields.text(owner, "kind").equals("Pod")
                                && Fields.text(owner, "apiVersion").equals("v1"))
                .findFirst();
    }

    private static SortedMap<String, Quantity> devicesByClass(ObjectNode claim) {
        var usage = new TreeMap<String, Quantity>();
        for (var request : Fields.objects(claim, "spec", "devices", "requests")) {
            var asked = new TreeMap<String, Quantity>();
            if (request.get("exactly") instanceof ObjectNode exactly) {
                ask(asked, exactly);
            }
            // One of them will do, so each class is counted by its largest.
            Fields.objects(request, "firstAvailable").forEach(choice -> ask(asked, choice));
            asked.forEach((name, amount) -> usage.merge(name, amount, Quantity::add));
        }
        return usage;
    }

    private static void ask(TreeMap<String, Quantity> asked, ObjectNode request) {
        boolean all = Fields.text(request, "allocationMode").equals("All");
        var amount = Quantity.of(all ? DEVICES_MAX : Fields.number(request, "count"));
        asked.merge(
                Fields.text(request, "deviceClassName"),
                amount,
                (one, other) -> one.compareTo(other) >= 0 ? one : other);
    }
}
