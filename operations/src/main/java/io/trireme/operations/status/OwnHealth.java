package io.trireme.operations.status;

import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.store.Members;
import io.trireme.store.health.Health;
import io.trireme.store.health.Symptom;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The source of this server's {@link HealthFindings} and of its metrics. It reads only memory. */
public final class OwnHealth implements MetricSource {
    private static final String UNHEALTHY = "trireme_server_unhealthy";
    private static final String STALLED = "trireme_component_stalled";

    /** The controller manager and the scheduler. */
    public interface Components {
        boolean isLoading();

        /** The cause for each component that this server leads and that gets no work done. */
        SortedMap<String, String> stalls();
    }

    private final Supplier<Health> health;
    private final Members members;
    private volatile Optional<Components> components = Optional.empty();

    public OwnHealth(Supplier<Health> health, Members members) {
        this.health = health;
        this.members = members;
    }

    /**
     * Adds the components once they have started, and returns them. Until then they count as
     * loading.
     */
    public <T extends Components> T track(T started) {
        components = Optional.of(started);
        return started;
    }

    HealthFindings report() {
        var causes = new TreeMap<String, String>();
        health.get().unhealthy().forEach((name, symptom) -> causes.put(name, symptom.cause()));
        return new HealthFindings(
                causes, components.map(Components::isLoading).orElse(true), stalls());
    }

    private SortedMap<String, String> stalls() {
        return components.map(Components::stalls).orElseGet(TreeMap::new);
    }

    @Override
    public void print(PrometheusText text) {
        Health now = health.get();
        text.head(UNHEALTHY, "Whether this server finds a member unhealthy, by cause.", "gauge");
        for (Members.Member member : members.all()) {
            // To a server that is cut off, all others look unhealthy.
            Optional<Symptom.Kind> found =
                    Optional.ofNullable(now.unhealthy().get(member.id()))
                            .filter(_ -> now.findOwn().isEmpty() || member.id().equals(now.self()))
                            .map(Symptom::kind);
            for (Symptom.Kind kind : Symptom.Kind.values()) {
                text.sample(
                        UNHEALTHY,
                        List.of("member", "cause"),
                        List.of(member.id(), OwnReport.label(kind)),
                        found.equals(Optional.of(kind)) ? 1 : 0);
            }
        }
        var stalls = stalls();
        text.head(STALLED, "Whether a component leads here and gets no work done.", "gauge");
        for (String name : List.of("controller-manager", "scheduler")) {
            text.sample(STALLED, List.of("name"), List.of(name), stalls.containsKey(name) ? 1 : 0);
        }
    }
}
