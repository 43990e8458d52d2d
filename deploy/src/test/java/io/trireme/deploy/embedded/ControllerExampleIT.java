package io.trireme.deploy.embedded;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.time.Duration;

/** The example of docs/reference/java-api.md; {@link EmbeddedControlPlaneIT} compares them. */
class ControllerExampleIT {
    static EmbeddedControlPlane kubernetes;
    static KubernetesClient client;

    @BeforeAll
    static void open() throws Exception {
        kubernetes = EmbeddedControlPlane.open();
        var config = Config.fromKubeconfig(kubernetes.kubeconfig().toFile());
        client = new KubernetesClientBuilder().withConfig(config).build();
        // Here a controller of your own begins to work, with this client.
    }

    @AfterAll
    static void close() {
        client.close();
        kubernetes.close();
    }

    @Test
    void deploymentGetsItsPods() {
        client.resource(
                        """
                        apiVersion: apps/v1
                        kind: Deployment
                        metadata: {name: web, namespace: default}
                        spec:
                          replicas: 2
                          selector: {matchLabels: {app: web}}
                          template:
                            metadata: {labels: {app: web}}
                            spec: {containers: [{name: web, image: web:1}]}
                        """)
                .create();

        var pods = client.pods().inNamespace("default").withLabel("app", "web");
        await().atMost(Duration.ofMinutes(1)).until(() -> pods.list().getItems().size() == 2);
    }
}
