package io.trireme.operations.status;

import static java.util.Objects.requireNonNull;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectReader;
import io.trireme.election.Leadership;
import io.trireme.election.TakeoverCause;
import io.trireme.store.Revision;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The Leases that the roles of the servers are elected by, as this server's cache has them. */
public final class ElectedLeases {
    static final String NAMESPACE = "kube-system";

    static final GroupResource LEASES = new GroupResource("coordination.k8s.io", "leases");
    private static final SortedMap<String, String> NAME_BY_ROLE =
            Collections.unmodifiableSortedMap(
                    new TreeMap<>(
                            Map.of(
                                    "controller-manager", "kube-controller-manager",
                                    "scheduler", "kube-scheduler")));

    private final ObjectReader objects;

    public ElectedLeases(ObjectReader objects) {
        this.objects = requireNonNull(objects, "objects");
    }

    /**
     * A role's Lease.
     *
     * @param holder the server that holds it; empty when none does
     * @param since when it took over, RFC 3339, by its clock
     * @param renewed when it last said that it is there, likewise
     * @param duration for how long a renewal counts
     * @param takeover why the holder took it before it had expired, if it recorded that
     */
    public record Elected(
            String name,
            String holder,
            String since,
            String renewed,
            Duration duration,
            int transitions,
            Optional<TakeoverCause> takeover) {
        /** A Lease that was not taken early. */
        public Elected(
                String name,
                String holder,
                String since,
                String renewed,
                Duration duration,
                int transitions) {
            this(name, holder, since, renewed, duration, transitions, Optional.empty());
        }

        private static Elected of(String name, JsonNode lease) {
            JsonNode spec = lease.path("spec");
            String identity = spec.path("holderIdentity").asString("");
            return new Elected(
                    name,
                    Leadership.holderName(identity),
                    spec.path("acquireTime").asString(""),
                    spec.path("renewTime").asString(""),
                    Duration.ofSeconds(spec.path("leaseDurationSeconds").asInt(0)),
                    spec.path("leaseTransitions").asInt(0),
                    TakeoverCause.find(
                            lease.at("/metadata/annotations")
                                    .path(TakeoverCause.ANNOTATION)
                                    .asString(""),
                            identity));
        }
    }

    /** The Leases that servers compete for: an external scheduler's is not among them. */
    public Collection<Elected> ofComponents(boolean builtInScheduler) {
        var leases = byRole();
        if (!builtInScheduler) {
            leases.remove("scheduler");
        }
        return leases.values();
    }

    /** The revisions of their last changes by role, which are cheap to read. */
    Map<String, Revision> versions() {
        var found = new TreeMap<String, Revision>();
        NAME_BY_ROLE.forEach((role, name) ->
                objects.findVersion(LEASES, NAMESPACE, name)
                        .ifPresent(
                                version -> found.put(role, new Revision(Long.parseLong(version)))));
        return found;
    }

    /** By role; without those that nobody has led yet. */
    public SortedMap<String, Elected> byRole() {
        var found = new TreeMap<String, Elected>();
        NAME_BY_ROLE.forEach((role, name) ->
                objects.find(LEASES, NAMESPACE, name)
                        .map(lease -> Elected.of(name, lease))
                        .ifPresent(elected -> found.put(role, elected)));
        return found;
    }
}
