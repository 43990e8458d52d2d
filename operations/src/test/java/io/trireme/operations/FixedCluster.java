package io.trireme.operations;

import java.util.List;
import java.util.Optional;

/** A cluster in which every server may stop. */
public record FixedCluster(List<Machine> machines) implements ClusterState {
    @Override
    public Optional<Machine> findMachine(String name) {
        return machines.stream().filter(one -> one.name().equals(name)).findFirst();
    }

    @Override
    public boolean survivesStop() {
        return machines.stream().filter(Machine::server).count() >= 3;
    }

    @Override
    public Optional<String> findStopObstacle(String server) {
        return Optional.empty();
    }
}
