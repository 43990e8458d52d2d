package io.trireme.protection.history;

import io.trireme.api.GroupResource;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiClientException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The writes that bring back one object. Each begins with a read, so all can be repeated.
 *
 * @param report takes what turned out differently from the plan
 */
record Restoration(HistoryClient api, UndeletePlan.Step step, Consumer<String> report) {
    /** Gives an object that has no other field a field manager, which marks it as unfinished. */
    private static final String AWAITS_OWNER = "trireme.io/undelete-awaits-owner";

    /** The difference between the plan and the cluster. */
    enum Need {
        CREATE("create"),
        /** An earlier run created it. */
        FINISH("finish"),
        /** A volume that outlived its claim is reserved for it again. */
        REBIND("rebind"),
        /** The namespace's controller created the default ServiceAccount, without its settings. */
        FILL("fill in"),
        /** It is still being deleted. */
        WAIT("wait"),
        EXISTS("exists"),
        LOST("lost"),
        /** A volume whose claim was created again with another volume. */
        REPLACED("replaced"),
        /** A volume that has been given to another claim. */
        TAKEN("taken"),
        /** A finished Job that its controller would delete at once. */
        EXPIRED("expired"),
        /** A revision of a workload that exists again, and so has revisions of its own. */
        SUPERSEDED("skip");

        private final String word;

        Need(String word) {
            this.word = word;
        }

        String word() {
            return word;
        }

        boolean leavesData() {
            return this == LOST || this == REPLACED || this == TAKEN;
        }

        boolean writes() {
            return this != EXISTS && this != EXPIRED && this != SUPERSEDED && !leavesData();
        }
    }

    /** The need, and the object that it was derived from; missing if there is none. */
    record State(Need need, JsonNode live) {}

    State read() throws InterruptedException {
        JsonNode live = api.find(step.path()).orElse(MissingNode.getInstance());
        return new State(need(live), live);
    }

    private Need need(JsonNode live) throws InterruptedException {
        if (live.path("metadata").has("deletionTimestamp")) {
            return Need.WAIT;
        }
        if (step.is("persistentvolumes")) {
            Optional<Need> need = volumeNeed(live);
            if (need.isPresent()) {
                return need.get();
            }
        }
        if (live.isMissingNode() && isSuperseded()) {
            return Need.SUPERSEDED;
        }
        if (live.isMissingNode()) {
            return step.is("jobs.batch") && Manifests.isExpiredJob(step.object(), Instant.now())
                    ? Need.EXPIRED
                    : Need.CREATE;
        }
        if (step.is("serviceaccounts")
                && step.name().equals("default")
                && Manifests.accountSettings(live).isEmpty()
                && !Manifests.accountSettings(step.object()).isEmpty()) {
            return Need.FILL;
        }
        return Manifests.isUnfinished(live) ? Need.FINISH : Need.EXISTS;
    }

    /** A ReplicaSet would start earlier pods beside those that its Deployment has now. */
    private boolean isSuperseded() throws InterruptedException {
        Optional<String> workload =
                Rollouts.findWorkload(step.resource(), step.object())
                        .filter(step.ownerPaths()::containsKey);
        return workload.isPresent()
                && api.find(step.ownerPaths().get(workload.get()))
                        .filter(live ->
                                !live.at("/metadata/uid").asString("").equals(workload.get()))
                        .filter(live -> !live.path("metadata").has("deletionTimestamp"))
                        .filter(live -> !Manifests.isUnfinished(live))
                        .isPresent();
    }

    private Optional<Need> volumeNeed(JsonNode live) throws InterruptedException {
        JsonNode reference = step.object().at("/spec/claimRef");
        String namespace = reference.path("namespace").asString("");
        String name = reference.path("name").asString("");
        JsonNode claim =
                name.isEmpty()
                        ? MissingNode.getInstance()
                        : api.find(
                                        new ObjectId(
                                                        new GroupResource(
                                                                "", "persistentvolumeclaims"),
                                                        namespace,
                                                        name)
                                                .path("v1"))
                                .orElse(MissingNode.getInstance());
        boolean replaced =
                !claim.isMissingNode()
                        && !claim.at("/spec/volumeName").asString("").equals(step.name());
        if (live.isMissingNode()) {
            // The volume may have been deleted since the server made the plan.
            boolean erased =
                    VolumeData.goesWithClaim(step.object()) && !VolumeData.isLocal(step.object());
            return step.dataLost() || erased
                    ? Optional.of(Need.LOST)
                    : Optional.of(Need.REPLACED).filter(_ -> replaced);
        }
        JsonNode bound = live.at("/spec/claimRef");
        if (bound.has("name") && !VolumeData.claimOf(live).equals(namespace + "/" + name)) {
            return Optional.of(Need.TAKEN).filter(_ -> !name.isEmpty());
        }
        boolean released =
                bound.has("uid")
                        && (!bound.path("uid").equals(claim.at("/metadata/uid"))
                                || claim.path("metadata").has("deletionTimestamp"));
        if (!released) {
            return Optional.empty();
        }
        if (replaced || !VolumeData.goesWithClaim(live)) {
            return Optional.of(replaced ? Need.REPLACED : Need.REBIND);
        }
        // A local volume comes back once its node has set the data aside. Others are being erased.
        return Optional.of(VolumeData.isLocal(live) ? Need.WAIT : Need.LOST);
    }

    /**
     * Makes the write that a need calls for, except for finishing. Owners that do not exist yet are
     * left out.
     */
    JsonNode write(State state) throws InterruptedException {
        return switch (state.need()) {
            case CREATE -> create();
            case REBIND -> {
                var patch = JsonNodeFactory.instance.objectNode();
                patch.withObject("/spec/claimRef").putNull("uid").putNull("resourceVersion");
                yield api.patch(step.path(), state.live(), patch);
            }
            case FILL ->
                    api.patch(step.path(), state.live(), Manifests.accountSettings(step.object()));
            case FINISH, WAIT, EXISTS, LOST, REPLACED, TAKEN, EXPIRED, SUPERSEDED -> state.live();
        };
    }

    private JsonNode create() throws InterruptedException {
        ObjectNode object = Manifests.of(step);
        ArrayNode owners = references(liveOwners(), MissingNode.getInstance());
        if (!owners.isEmpty()) {
            object.withObject("/metadata").set("ownerReferences", owners);
        }
        if (owners.size() < step.ownerPaths().size()) {
            object.withObject("/metadata/annotations").put(AWAITS_OWNER, "true");
        }
        while (true) {
            try {
                JsonNode created = api.create(step.path(), object);
                List<String> changed = Differences.of(step.object(), object, created);
                if (!changed.isEmpty()) {
                    report.accept("admission or a default changed " + String.join(", ", changed));
                }
                return created;
            } catch (ApiClientException e) {
                // Each round removes a field, so the loop ends.
                Optional<String> taken =
                        step.is("services") && !e.causes().isEmpty()
                                ? Manifests.releaseTaken(object, e.causes().getFirst())
                                : Optional.empty();
                report.accept(taken.orElseThrow(() -> e) + " is not free, so it gets another");
            }
        }
    }

    /** Returns the present UID of each owner that exists, by its former UID. */
    private Map<String, String> liveOwners() throws InterruptedException {
        var uids = new TreeMap<String, String>();
        for (var owner : step.ownerPaths().entrySet()) {
            api.find(owner.getValue())
                    .map(live -> live.path("metadata"))
                    .filter(metadata -> !metadata.has("deletionTimestamp"))
                    .ifPresent(metadata ->
                            uids.put(owner.getKey(), metadata.path("uid").asString("")));
        }
        return uids;
    }

    /** The live object's references, and the former ones that it lacks with their new UIDs. */
    private ArrayNode references(Map<String, String> owners, JsonNode live) {
        ArrayNode references = JsonNodeFactory.instance.arrayNode();
        live.at("/metadata/ownerReferences").forEach(references::add);
        for (JsonNode former : step.object().at("/metadata/ownerReferences")) {
            String uid = owners.get(former.path("uid").asString(""));
            boolean taken =
                    references
                            .valueStream()
                            .anyMatch(one ->
                                    one.path("uid").asString("").equals(uid)
                                            || (one.path("controller").asBoolean(false)
                                                    && former.path("controller").asBoolean(false)));
            if (uid != null && !taken) {
                references.add(((ObjectNode) former.deepCopy()).put("uid", uid));
            }
        }
        return references;
    }

    /** Restores what a creation cannot set. The last write removes this command's field manager. */
    void finish(JsonNode created) throws InterruptedException {
        JsonNode live = created;
        Map<String, String> owners = liveOwners();
        var patch = JsonNodeFactory.instance.objectNode();
        ArrayNode references = references(owners, live);
        if (references.size() > live.at("/metadata/ownerReferences").size()) {
            patch.withObject("/metadata").set("ownerReferences", references);
        }
        if (step.is("jobs.batch") && Manifests.hasProgress(step.object())) {
            if (!Manifests.hasProgress(live)) {
                live = api.patch(step.path() + "/status", live, Manifests.jobStatus(step.object()));
            }
            patch.withObject("/spec")
                    .put("suspend", step.object().at("/spec/suspend").asBoolean(false));
        }
        Optional<String> held = Rollouts.findHeldRevision(step);
        if (held.isPresent()) {
            live = keepRevision(live, held.get());
            patch.set("spec", Rollouts.release(step.object()));
        }
        if (!Kinds.isBuiltIn(step.resource())) {
            live = keepStatus(live);
        }
        if (step.is("services")) {
            live = keepLoadBalancerAddress(live);
        }
        if (!patch.isEmpty()) {
            live = api.patch(step.path(), live, patch);
        }
        var managers = JsonNodeFactory.instance.objectNode();
        managers.withObject("/metadata")
                .set("managedFields", Manifests.managedFields(step.object(), live, owners));
        if (live.at("/metadata/annotations").has(AWAITS_OWNER)) {
            managers.withObject("/metadata/annotations").putNull(AWAITS_OWNER);
        }
        var _ = api.patch(step.path(), live, managers);
        for (JsonNode former : step.object().at("/metadata/ownerReferences")) {
            if (!owners.containsKey(former.path("uid").asString(""))) {
                report.accept(
                        "its owner %s %s does not exist, so the reference is dropped"
                                .formatted(
                                        former.path("kind").asString(""),
                                        former.path("name").asString("")));
            }
        }
    }

    /** A failure leaves the StatefulSet without pods, which is safer than the wrong ones. */
    private JsonNode keepRevision(JsonNode live, String revision) throws InterruptedException {
        var id =
                new ObjectId(
                        new GroupResource("apps", "controllerrevisions"),
                        step.namespace(),
                        revision);
        if (api.find(id.path("apps/v1")).isEmpty()) {
            throw new ApiClientException(
                    ApiStatus.bare(
                            404,
                            "NotFound",
                            "it has no pods, because those below its partition need the ControllerRevision "
                                    + revision));
        }
        var patch = JsonNodeFactory.instance.objectNode();
        patch.withObject("/status").put("currentRevision", revision);
        return api.patch(step.path() + "/status", live, patch);
    }

    /** A custom object's status may be the only record of what its controller has done. */
    private JsonNode keepStatus(JsonNode live) throws InterruptedException {
        if (!step.object().has("status")) {
            return live;
        }
        ObjectNode patch = Manifests.customStatus(step.object());
        JsonNode status = live.path("status");
        if (status.equals(step.object().path("status")) || status.equals(patch.path("status"))) {
            return live;
        }
        if (Manifests.hasStatusWriter(live)) {
            report.accept("its status is not restored, because a new one has been written");
            return live;
        }
        try {
            return api.patch(step.path() + "/status", live, patch);
        } catch (ApiClientException e) {
            if (!e.isForbidden() && !e.isInvalid() && !e.isNotFound()) {
                throw e;
            }
            report.accept("its status is not restored: " + e.getMessage());
            return live;
        }
    }

    /** The address pool leaves a Service the address that its status has. */
    private JsonNode keepLoadBalancerAddress(JsonNode live) throws InterruptedException {
        Set<String> former = addresses(step.object()).collect(Collectors.toSet());
        if (former.isEmpty() || addresses(live).anyMatch(former::contains)) {
            return live;
        }
        try {
            JsonNode services =
                    api.find("/api/v1/services?fieldSelector=spec.type%3DLoadBalancer")
                            .orElseThrow();
            if (services.path("items")
                    .valueStream()
                    .flatMap(Restoration::addresses)
                    .anyMatch(former::contains)) {
                report.accept("its load balancer address is not free, so it gets another");
                return live;
            }
            var patch = JsonNodeFactory.instance.objectNode();
            patch.withObject("/status")
                    .set("loadBalancer", step.object().at("/status/loadBalancer"));
            return api.patch(step.path() + "/status", live, patch);
        } catch (ApiClientException e) {
            if (!e.isForbidden()) {
                throw e;
            }
            report.accept("its load balancer address may change: " + e.getMessage());
            return live;
        }
    }

    private static Stream<String> addresses(JsonNode service) {
        return service.at("/status/loadBalancer/ingress")
                .valueStream()
                .map(one -> one.path("ip").asString(""))
                .filter(ip -> !ip.isEmpty());
    }
}
