package io.trireme.operations.upgrade;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectReader;
import io.trireme.operations.Action;
import io.trireme.operations.ClusterState;
import io.trireme.operations.OperationKind;
import io.trireme.operations.Plan;
import io.trireme.store.Store;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The upgrade of a cluster. */
record UpgradeKind(Store store, ObjectReader objects, Map<String, Action> actions)
        implements OperationKind {
    static final GroupResource NODES = new GroupResource("", "nodes");

    @Override
    public String name() {
        return Upgrade.KIND;
    }

    @Override
    public Plan plan(Map<String, String> parameters, ClusterState cluster) {
        List<ClusterState.Machine> machines = cluster.machines();
        var facts = new TreeMap<String, MachineFacts>();
        for (var machine : machines) {
            String name = machine.name();
            Optional<MachineFacts> published =
                    objects.find(NODES, "", name).flatMap(MachineFacts::find);
            if (machine.server()) {
                var own =
                        Upgrade.parse(parameters, Upgrade.SERVER_PREFIX + name, MachineFacts.class);
                facts.put(name, machine.node() ? own.beside(published) : own);
            } else {
                published.ifPresent(one -> facts.put(name, one));
            }
        }
        return new UpgradePlan(Upgrade.parse(parameters, Upgrade.KEY, Upgrade.class), facts)
                .ofCluster(machines, store.clusterVersion().value());
    }
}
