package io.trireme.apiserver.registry.admission;

import static io.trireme.apiserver.registry.admission.NodeRestriction.violation;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.Fields;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.authorization.References;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The part of {@link NodeRestriction} about tokens: a node gets only tokens that are bound to one
 * of its pods, for an audience that the pod or one of its CSI drivers asks for.
 */
record NodeTokenRules(ObjectReader cached, LiveReader live, Authorizer authorizer) {
    private static final GroupResource PODS = new GroupResource("", "pods");
    private static final GroupResource DRIVERS = new GroupResource("storage.k8s.io", "csidrivers");
    private static final String AUDIENCE_VERB = "request-serviceaccounts-token-audience";

    /** The CSI drivers that in-tree volumes are migrated to. */
    private static final Map<String, String> MIGRATED =
            Map.of(
                    "awsElasticBlockStore", "ebs.csi.aws.com",
                    "azureDisk", "disk.csi.azure.com",
                    "azureFile", "file.csi.azure.com",
                    "cinder", "cinder.csi.openstack.org",
                    "gcePersistentDisk", "pd.csi.storage.gke.io",
                    "portworxVolume", "pxd.portworx.com",
                    "vsphereVolume", "csi.vsphere.vmware.com");

    /** Returns the violation, if any. */
    Optional<String> check(String node, AdmissionRequest request) {
        if (!request.subresource().equals("token")) {
            return Optional.empty();
        }
        var spec = request.object().orElseThrow().path("spec");
        var bound = spec.path("boundObjectRef");
        String name = Fields.text(bound, "name");
        String uid = Fields.text(bound, "uid");
        if (!Fields.text(bound, "apiVersion").equals("v1")
                || !Fields.text(bound, "kind").equals("Pod")
                || name.isEmpty()) {
            return Optional.of("node requested token not bound to a pod");
        }
        if (uid.isEmpty()) {
            return Optional.of("node requested token with a pod binding without a uid");
        }
        // A pod never changes its node, so a cached pod that passes these checks is current enough.
        var pod =
                cached.find(PODS, request.namespace(), name)
                        .filter(one -> binding(node, uid, one).isEmpty())
                        .or(() -> live.read(PODS, request.namespace(), name))
                        .orElseThrow(() -> new ApiStatusException(ApiStatus.notFound(PODS, name)));
        return binding(node, uid, pod)
                .or(() -> audiences(request, pod, Fields.strings(spec, "audiences")));
    }

    private static Optional<String> binding(String node, String uid, JsonNode pod) {
        if (!Fields.text(pod, "metadata", "uid").equals(uid)) {
            return Optional.of(
                    "the UID in the bound object reference (%s) does not match the UID in record. The object might have been deleted and then recreated"
                            .formatted(uid));
        }
        return violation(
                !Fields.text(pod, "spec", "nodeName").equals(node),
                "node requested token bound to a pod scheduled on a different node");
    }

    private Optional<String> audiences(AdmissionRequest request, JsonNode pod, List<String> asked) {
        if (asked.size() > 1) {
            return Optional.of("node may only request 0 or 1 audiences");
        }
        String audience = asked.isEmpty() ? "" : asked.getFirst();
        var missing = new LinkedHashSet<String>();
        for (var volume : pod.path("spec").path("volumes")) {
            if (needs(pod, volume, audience, missing)) {
                return Optional.empty();
            }
        }
        if (!missing.isEmpty()) {
            return Optional.of(
                    "error validating audience \"%s\": %s"
                            .formatted(
                                    audience, missing.size() == 1 ? missing.getFirst() : missing));
        }
        var user = request.user();
        var decision =
                authorizer.decide(
                        new Attributes(
                                user,
                                AUDIENCE_VERB,
                                true,
                                request.namespace(),
                                "",
                                audience,
                                "",
                                request.name(),
                                ""));
        String why =
                decision.error().isEmpty()
                        ? user.name() + " is not authorized to request tokens for this audience"
                        : "error authorizing %s to request tokens for this audience: %s"
                                .formatted(user.name(), decision.error());
        return violation(
                !decision.allowed(),
                "audience \"" + audience + "\" not found in pod spec volume, " + why);
    }

    /** Adds a message to {@code missing} if the volume's claim, volume or driver does not exist. */
    private boolean needs(JsonNode pod, JsonNode volume, String audience, Set<String> missing) {
        for (var source : volume.path("projected").path("sources")) {
            if (source.hasNonNull("serviceAccountToken")
                    && Fields.text(source, "serviceAccountToken", "audience").equals(audience)) {
                return true;
            }
        }
        return findSource(pod, volume, missing)
                .map(NodeTokenRules::driver)
                .filter(driver -> !driver.isEmpty())
                .flatMap(driver -> find(DRIVERS, "", driver, missing))
                .stream()
                .flatMap(driver -> driver.path("spec").path("tokenRequests").valueStream())
                .anyMatch(wanted -> Fields.text(wanted, "audience").equals(audience));
    }

    /** The volume itself, or the spec of the PersistentVolume behind its claim. */
    private Optional<JsonNode> findSource(JsonNode pod, JsonNode volume, Set<String> missing) {
        String claimName = References.claimName(pod, volume);
        if (claimName.isEmpty()) {
            return Optional.of(volume);
        }
        return find(
                        References.CLAIMS,
                        Fields.text(pod, "metadata", "namespace"),
                        claimName,
                        missing)
                .map(claim -> Fields.text(claim, "spec", "volumeName"))
                .flatMap(name -> find(References.VOLUMES, "", name, missing))
                .map(bound -> bound.path("spec"));
    }

    private static String driver(JsonNode source) {
        return source.propertyNames().stream()
                .filter(MIGRATED::containsKey)
                .map(MIGRATED::get)
                .findFirst()
                .orElseGet(() -> Fields.text(source, "csi", "driver"));
    }

    private Optional<ObjectNode> find(
            GroupResource resource, String namespace, String name, Set<String> missing) {
        Optional<ObjectNode> found =
                name.isEmpty()
                        ? Optional.empty()
                        : cached.find(resource, namespace, name)
                                .or(() -> live.read(resource, namespace, name));
        if (found.isEmpty()) {
            // Kubernetes' listers name the resource in the singular.
            var singular =
                    new GroupResource(resource.group(), resource.resource().replaceFirst("s$", ""));
            missing.add(ApiStatus.notFound(singular, name).message());
        }
        return found;
    }
}
