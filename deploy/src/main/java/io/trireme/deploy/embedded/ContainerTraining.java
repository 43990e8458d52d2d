package io.trireme.deploy.embedded;

import io.trireme.config.pki.UserCertificate;
import io.trireme.deploy.training.TrainingLoad;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The run that the container image's AOT cache records: a start, and one round of common requests.
 */
final class ContainerTraining {
    private ContainerTraining() {}

    static void main() throws IOException, InterruptedException {
        try (var controlPlane =
                EmbeddedControlPlane.open(
                        ContainerMain::writeCluster, List.of(), Optional.empty())) {
            controlPlane.addHollowNodes(1);
            var _ =
                    ContainerMain.kubeconfigText(
                            controlPlane,
                            controlPlane.address().toString(),
                            UserCertificate.generateKeyInBackground().join());
            TrainingLoad.run(controlPlane.transport(), Duration.ZERO);
        }
        System.exit(0);
    }
}
