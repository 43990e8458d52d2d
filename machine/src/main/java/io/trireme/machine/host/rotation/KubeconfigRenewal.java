package io.trireme.machine.host.rotation;

import io.trireme.config.ServerConfig;
import io.trireme.config.pki.AdminKubeconfig;
import io.trireme.config.pki.ClusterPki;
import io.trireme.machine.cluster.ClusterLayout;
import io.trireme.machine.host.Host;
import io.trireme.machine.host.HostExtension;
import io.trireme.machine.install.MachineFiles;
import io.trireme.operations.Action;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.rotation.RotationPlans;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Copies the administrator's current credentials into the kubeconfig that Trireme has written. */
public final class KubeconfigRenewal implements HostExtension {
    private static final Logger log = LoggerFactory.getLogger(KubeconfigRenewal.class);

    private final Host host;
    private boolean started;

    public KubeconfigRenewal(Host host) {
        this.host = host;
    }

    @Override
    public Map<String, Action> actions() {
        return Map.of(RotationPlans.KUBECONFIG, _ -> renew());
    }

    /** An installed server starts the runner without a task when it has renewed the certificate. */
    @Override
    public boolean supervise() throws IOException {
        if (!started && host.localCluster().isEmpty() && host.serverConfig().isPresent()) {
            started = true;
            renew();
        }
        return false;
    }

    private void renew() throws IOException {
        Path config =
                host.serverConfig()
                        .orElseThrow(() -> new TaskFailedException(host.name() + " has no server"));
        Path file = MachineFiles.SYSTEM.adminKubeconfig();
        if (host.localCluster().isPresent()) {
            file = ClusterLayout.find(host.localCluster().get()).orElseThrow().kubeconfig();
        }
        if (Files.exists(file)
                && !new AdminKubeconfig(
                                file,
                                ClusterPki.admin(ServerConfig.load(config, List.of()).pkiDir()))
                        .renew()) {
            log.atWarn()
                    .addKeyValue("file", file)
                    .log(
                            "the kubeconfig has other users or clusters, and is not renewed; write one with `trireme kubeconfig`");
        }
    }
}
