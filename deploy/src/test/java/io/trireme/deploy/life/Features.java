package io.trireme.deploy.life;

import io.trireme.deploy.life.data.Bucket;
import io.trireme.deploy.life.data.Disasters;
import io.trireme.deploy.life.data.DiskSteps;
import io.trireme.deploy.life.data.MachineAccidents;
import io.trireme.deploy.life.data.Manual;
import io.trireme.deploy.life.data.MembershipSteps;
import io.trireme.deploy.life.data.RestoreChecks;
import io.trireme.deploy.life.raft.RaftStores;

import java.util.List;

/** The features of a simulated cluster. */
final class Features {
    private Features() {}

    static List<Feature> all(World world) {
        var rolling = new Rolling(world);
        return List.of(
                new RaftStores(),
                new Administrator(world),
                new Workload(world),
                new ProcessFaults(world),
                new StoreFaults(world),
                // Before the manual, which would restart a server that lacks a key.
                new KeyChanges(world, rolling),
                new Manual(world),
                new MembershipSteps(world),
                new Disasters(world),
                new DiskSteps(world),
                new MachineAccidents(world),
                new Bucket(world),
                new RestoreChecks(world),
                rolling,
                new SettingChanges(world, rolling),
                new BuildChanges(world, rolling),
                new CertificateChanges(world, rolling),
                new AddonChanges(world),
                new Undeletes(world));
    }
}
