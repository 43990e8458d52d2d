package io.trireme.deploy.embedded;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

final class ControlPlaneExtensionIT {
    @RegisterExtension
    static final ControlPlaneExtension KUBERNETES = new ControlPlaneExtension().withHollowNodes(1);

    @Test
    void podRunsOnAHollowNode(@KubeconfigFile Path kubeconfig, EmbeddedControlPlane controlPlane)
            throws Exception {
        var config = Config.fromKubeconfig(kubeconfig.toFile());
        try (var client = new KubernetesClientBuilder().withConfig(config).build()) {
            client.run().inNamespace("default").withName("web").withImage("web:1").done();
            var pod = client.pods().inNamespace("default").withName("web");
            await().atMost(Duration.ofMinutes(2)).until(pod::isReady);
            assertEquals("node-1", pod.get().getSpec().getNodeName());

            assertEquals(List.of("node-2"), controlPlane.addHollowNodes(1));
            assertEquals(2, client.nodes().list().getItems().size());
        }
    }
}
