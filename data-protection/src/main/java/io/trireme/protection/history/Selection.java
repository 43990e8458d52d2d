package io.trireme.protection.history;

import io.trireme.api.GroupResource;
import io.trireme.api.definition.CustomDefinition;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The objects that come back with a target, in the order of their creation, and those that do not.
 * It is a pure function of the state before the deletion began.
 */
record Selection(List<PastObject> restored, Map<PastObject, String> left) {
    private static final String CUSTOM = "(custom)";
    private static final String OTHER = "(other)";

    /**
     * Data comes before the workloads that would create it empty. Quotas and limits come after the
     * objects that may predate them, and before the pods that they must govern.
     */
    private static final List<String> ORDER =
            List.of(
                    "customresourcedefinitions.apiextensions.k8s.io",
                    "namespaces",
                    "persistentvolumes",
                    "persistentvolumeclaims",
                    "serviceaccounts",
                    "secrets",
                    "configmaps",
                    "clusterroles.rbac.authorization.k8s.io",
                    "roles.rbac.authorization.k8s.io",
                    "services",
                    OTHER,
                    CUSTOM,
                    "pods",
                    "limitranges",
                    "resourcequotas",
                    "replicationcontrollers",
                    "controllerrevisions.apps",
                    "replicasets.apps",
                    "deployments.apps",
                    "statefulsets.apps",
                    "daemonsets.apps",
                    "jobs.batch",
                    "cronjobs.batch",
                    "horizontalpodautoscalers.autoscaling",
                    "apiservices.apiregistration.k8s.io",
                    "mutatingwebhookconfigurations.admissionregistration.k8s.io",
                    "validatingwebhookconfigurations.admissionregistration.k8s.io");

    /** Whether an object is in a namespace, or of a CRD, that is the target. */
    static boolean contains(ObjectId target, ObjectId object) {
        return target.is("namespaces")
                ? object.namespace().equals(target.name())
                : target.resource().equals(CustomDefinition.RESOURCE) && object.is(target.name());
    }

    /**
     * @param state the target, its contents, all that they may own, and the PersistentVolumes
     * @param isNamespaced whether an owner's kind is known to be namespaced
     */
    static Selection of(
            PastObject target, List<PastObject> state, Predicate<PastObject.Owner> isNamespaced) {
        var byId = new HashMap<ObjectId, PastObject>();
        var byUid = new HashMap<String, PastObject>();
        var dependents = new HashMap<String, List<PastObject>>();
        for (PastObject object : state) {
            byId.put(object.id(), object);
            byUid.put(object.uid(), object);
            object.owners()
                    .forEach(owner ->
                            dependents
                                    .computeIfAbsent(owner.uid(), _ -> new ArrayList<>())
                                    .add(object));
        }
        var members = new LinkedHashSet<>(List.of(target));
        state.stream().filter(object -> contains(target.id(), object.id())).forEach(members::add);
        for (var queue = new ArrayDeque<>(members); !queue.isEmpty(); ) {
            dependents.getOrDefault(queue.remove().uid(), List.of()).stream()
                    .filter(members::add)
                    .forEach(queue::add);
        }
        // Only the state of a namespace is complete enough to show that an owner was gone.
        var rules =
                new Rules(
                        target,
                        members,
                        byId,
                        byUid,
                        owner -> target.id().is("namespaces") && isNamespaced.test(owner));
        var restored = new LinkedHashSet<PastObject>();
        var left = new LinkedHashMap<PastObject, String>();
        for (PastObject member : members) {
            Optional<String> reason = rules.findReasonLeft(member);
            if (reason.isPresent()) {
                left.put(member, reason.get());
            } else {
                restored.add(member);
                rules.findVolume(member).ifPresent(restored::add);
            }
        }
        return new Selection(
                restored.stream()
                        .sorted(
                                Comparator.comparingInt(Selection::rank)
                                        .thenComparing(object -> object.id().toString()))
                        .toList(),
                left);
    }

    private static int rank(PastObject object) {
        int rank = ORDER.indexOf(object.id().resource().toString());
        return rank >= 0
                ? rank
                : ORDER.indexOf(Kinds.isBuiltIn(object.id().resource()) ? OTHER : CUSTOM);
    }

    /** The rules that depend on other objects. */
    private record Rules(
            PastObject target,
            Set<PastObject> members,
            Map<ObjectId, PastObject> byId,
            Map<String, PastObject> byUid,
            Predicate<PastObject.Owner> wouldBeInState) {
        Optional<PastObject> find(String resource, String namespace, String name) {
            return Optional.ofNullable(
                    byId.get(new ObjectId(new GroupResource("", resource), namespace, name)));
        }

        /** Anybody can name any volume in a claim, so the volume must name the claim too. */
        Optional<PastObject> findVolume(PastObject claim) {
            String name = claim.id().namespace() + "/" + claim.id().name();
            return find("persistentvolumes", "", claim.volume())
                    .filter(volume -> volume.claim().equals(name));
        }

        Optional<String> findReasonLeft(PastObject object) {
            ObjectId id = object.id();
            List<PastObject.Owner> owners = object.owners();
            if (object.equals(target) || isRevisionOfRestored(object)) {
                return Optional.empty();
            }
            if (object.reasonLeft().isPresent()) {
                return object.reasonLeft();
            }
            if (id.is("endpoints")
                    && find("services", id.namespace(), id.name())
                            .filter(PastObject::selects)
                            .isPresent()) {
                return Optional.of(PastObject.BY_CONTROLLERS);
            }
            if (!owners.isEmpty() && owners.stream().allMatch(PastObject.Owner::isPod)) {
                return Optional.of("they belonged to pods");
            }
            if (!owners.isEmpty() && owners.stream().allMatch(this::wasGone)) {
                return Optional.of("their owners had been deleted before");
            }
            return Optional.empty();
        }

        /** A controller creates only the newest revision again, which may not be what ran. */
        private boolean isRevisionOfRestored(PastObject object) {
            return object.reasonLeft().equals(Optional.of(PastObject.BY_CONTROLLERS))
                    && object.workload()
                            .map(byUid::get)
                            .filter(owner -> members.contains(owner) && owner.workload().isEmpty())
                            .filter(owner -> findReasonLeft(owner).isEmpty())
                            .isPresent();
        }

        private boolean wasGone(PastObject.Owner owner) {
            PastObject found = byUid.get(owner.uid());
            return wouldBeInState.test(owner)
                    && (found == null
                            || found.reasonLeft().equals(Optional.of(PastObject.TERMINATING)));
        }
    }
}
