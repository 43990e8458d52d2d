package io.trireme.scheduler.plugins.dynamicresources;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerExtendedResourceRequest;
import io.fabric8.kubernetes.api.model.ContainerExtendedResourceRequestBuilder;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodExtendedResourceClaimStatus;
import io.trireme.api.pod.Amounts;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.device.PodResourceClaims;
import io.trireme.controllers.device.ResourceClaim;
import io.trireme.controllers.workload.Owners;
import io.trireme.scheduler.framework.Fields;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** The claim for a pod's extended resources, and the containers that use each of its requests. */
final class ExtendedClaim {
    private static final String ANNOTATION = "resource.kubernetes.io/extended-resource-claim";

    /** The claim as it is created. */
    final ResourceClaim claim;

    private final List<Container> containers = new ArrayList<>();
    private final int initCount;
    private final Map<String, JsonNode> requests = new TreeMap<>();
    private final List<ContainerExtendedResourceRequest> mappings = new ArrayList<>();

    /**
     * @param classes the class name of each resource
     */
    ExtendedClaim(Pod pod, Map<String, String> classes) {
        containers.addAll(Fields.orEmpty(pod.getSpec().getInitContainers()));
        initCount = containers.size();
        containers.addAll(pod.getSpec().getContainers());
        classes.forEach(this::addResource);
        ObjectNode spec = JsonNodeFactory.instance.objectNode();
        spec.putObject("devices").putArray("requests").addAll(requests.values());
        ObjectKey key = PodResourceClaims.generatedKey(pod, "extended-resources", spec.toString());
        claim =
                ResourceClaim.of(
                        new ObjectMetaBuilder()
                                .withNamespace(key.namespace())
                                .withName(key.name())
                                .addToAnnotations(ANNOTATION, "true")
                                .withOwnerReferences(Owners.claimReference(pod))
                                .build(),
                        spec);
    }

    /** The uid of the pod, if this is a claim for extended resources. */
    static List<String> owner(ResourceClaim claim) {
        return Fields.orEmpty(claim.getMetadata().getAnnotations()).containsKey(ANNOTATION)
                ? Owners.controllerOf(claim).map(OwnerReference::getUid).stream().toList()
                : List.of();
    }

    PodExtendedResourceClaimStatus podStatus() {
        return new PodExtendedResourceClaimStatus(mappings, claim.name());
    }

    /**
     * Init containers borrow from containers that start later, and share one request for the rest.
     */
    private void addResource(String resource, String className) {
        long[] amounts =
                containers.stream()
                        .mapToLong(one -> Amounts.of(requested(one)).amount(resource))
                        .toArray();
        int[] lasting =
                IntStream.range(0, amounts.length)
                        .filter(i -> amounts[i] > 0 && isLasting(i))
                        .toArray();
        if (lasting.length > ResourceClaim.DEVICES_MAX) {
            throw new ClaimException(
                    "more than " + ResourceClaim.DEVICES_MAX + " containers request " + resource);
        }
        for (int i : lasting) {
            addRequest(requestName(i, resource), className, amounts[i]);
            map(i, resource, i);
        }
        var lacking = new ArrayList<Integer>();
        for (int i : IntStream.range(0, initCount).filter(one -> !isLasting(one)).toArray()) {
            for (int lender : lasting) {
                if (lender > i && amounts[i] > 0) {
                    map(i, resource, lender);
                    amounts[i] -= amounts[lender];
                }
            }
            if (amounts[i] > 0) {
                lacking.add(i);
            }
        }
        if (!lacking.isEmpty()) {
            int largest = Collections.max(lacking, Comparator.comparingLong(i -> amounts[i]));
            addRequest(requestName(largest, resource), className, amounts[largest]);
            lacking.forEach(i -> map(i, resource, largest));
        }
    }

    private boolean isLasting(int container) {
        return container >= initCount
                || "Always".equals(containers.get(container).getRestartPolicy());
    }

    private void addRequest(String name, String className, long count) {
        ObjectNode request = JsonNodeFactory.instance.objectNode().put("name", name);
        request.putObject("exactly")
                .put("deviceClassName", className)
                .put("allocationMode", "ExactCount")
                .put("count", count);
        requests.put(name, request);
    }

    private void map(int user, String resource, int requester) {
        mappings.add(
                new ContainerExtendedResourceRequestBuilder()
                        .withContainerName(containers.get(user).getName())
                        .withResourceName(resource)
                        .withRequestName(requestName(requester, resource))
                        .build());
    }

    private String requestName(int container, String resource) {
        return "container-"
                + container
                + "-request-"
                + new TreeSet<>(requested(containers.get(container)).keySet())
                        .headSet(resource)
                        .size();
    }

    private static Map<String, io.fabric8.kubernetes.api.model.Quantity> requested(
            Container container) {
        return container.getResources() == null
                ? Map.of()
                : Fields.orEmpty(container.getResources().getRequests());
    }
}
