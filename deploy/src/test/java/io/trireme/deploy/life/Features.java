package io.trireme.deploy.life;

import io.trireme.deploy.life.raft.RaftStores;

import java.util.List;

/** The features of a simulated cluster. */
final class Features {
    private Features() {}

    static List<Feature> all(World world) {
        return List.of(
                new RaftStores(),
                new Administrator(world),
                new Workload(world),
                new ProcessFaults(world),
                new StoreFaults(world));
    }
}
