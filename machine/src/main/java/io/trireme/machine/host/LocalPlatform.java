package io.trireme.machine.host;

import io.trireme.config.ConfigException;
import io.trireme.config.admin.Endpoint;
import io.trireme.machine.cluster.ClusterProcesses;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.cluster.LocalStatus;
import io.trireme.machine.install.Service;
import io.trireme.machine.localnodes.ContainerdCluster;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.status.StatusReader;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** A server or a real node of a local cluster. Both use the administrator's credentials. */
record LocalPlatform(LocalCluster cluster, String name) implements Platform {
    LocalPlatform {
        if (!cluster.processes().machines().contains(name)) {
            throw new ConfigException(
                    "the cluster in %s has no server or real node %s"
                            .formatted(cluster.folder(), name));
        }
    }

    @Override
    public Optional<Path> serverConfig() {
        return Optional.of(name)
                .filter(cluster.processes()::hasServer)
                .map(cluster::configurationFile);
    }

    @Override
    public boolean hasAgent() {
        return serverConfig().isEmpty();
    }

    @Override
    public boolean hasKubelet() {
        return hasAgent();
    }

    @Override
    public Optional<Path> localCluster() {
        return Optional.of(cluster.folder());
    }

    @Override
    public RunnerFiles files() {
        return RunnerFiles.of(cluster, name);
    }

    @Override
    public Endpoint find() throws IOException, InterruptedException {
        try (var status = openStatus()) {
            return Endpoint.of(status.readApis(), Endpoint.adminTls(cluster.pkiFolder()));
        }
    }

    @Override
    public StatusReader openStatus() {
        return LocalStatus.reader(cluster);
    }

    @Override
    public void restart(Service service) throws IOException, InterruptedException {
        try (var _ = LocalCluster.lock(cluster.folder())) {

            cluster.processes().stop(List.of(process(service)), _ -> {});
            if (!cluster.layout().hasRealNodes()) {
                var _ = cluster.processes().start(name);
            } else if (service == Service.SERVER) {
                realNodes(cluster).startServer(name);
            } else {
                realNodes(cluster).startAgent(name, InstantSource.system());
            }
        }
    }

    private static ContainerdCluster realNodes(LocalCluster cluster) {
        return new ContainerdCluster(cluster, (_, _) -> {});
    }

    private String process(Service service) {
        return service == Service.SERVER ? name : ClusterProcesses.agentOf(name);
    }

    @Override
    public boolean isRunning(Service service) throws IOException {
        return cluster.processes().find(process(service)).isPresent();
    }

    @Override
    public String logTail(Service service) throws IOException {
        return cluster.processes().exitReason(process(service));
    }

    /** A node's init process has the node's name. */
    @Override
    public Optional<Boot> findBoot() throws IOException {
        return cluster.processes()
                .find(name)
                .flatMap(init ->
                        init.info()
                                .startInstant()
                                .map(time -> new Boot(Long.toString(init.pid()), time)));
    }

    @Override
    public void requireRebootable() throws TaskFailedException {
        if (!hasAgent()) {
            throw new TaskFailedException("a server of a local cluster has no machine to reboot");
        }
    }

    @Override
    public void reboot() throws IOException, InterruptedException {
        try (var _ = LocalCluster.lock(cluster.folder())) {
            realNodes(cluster).reboot(name, InstantSource.system());
        }
    }
}
