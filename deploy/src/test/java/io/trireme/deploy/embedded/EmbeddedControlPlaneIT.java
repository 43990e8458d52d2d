package io.trireme.deploy.embedded;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.kubernetes.client.openapi.apis.CoreV1Api;
import io.kubernetes.client.openapi.models.V1Container;
import io.kubernetes.client.openapi.models.V1ObjectMeta;
import io.kubernetes.client.openapi.models.V1Pod;
import io.kubernetes.client.openapi.models.V1PodSpec;
import io.kubernetes.client.util.ClientBuilder;
import io.kubernetes.client.util.KubeConfig;

import org.junit.jupiter.api.Test;

import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

class EmbeddedControlPlaneIT {
    @Test
    void officialClientMakesAPodAtOnceAndNothingIsLeftBehind() throws Exception {
        var kubernetes = EmbeddedControlPlane.open();
        Path folder = kubernetes.kubeconfig().getParent();
        try (var file = Files.newBufferedReader(kubernetes.kubeconfig())) {
            var client = ClientBuilder.kubeconfig(KubeConfig.loadKubeConfig(file)).build();
            var container = new V1Container().name("a").image("a:1");
            var pod =
                    new V1Pod()
                            .metadata(new V1ObjectMeta().name("a"))
                            .spec(new V1PodSpec().addContainersItem(container));

            var made = new CoreV1Api(client).createNamespacedPod("default", pod).execute();

            assertEquals("default", made.getSpec().getServiceAccountName());
            assertTrue(kubernetes.ca().startsWith(folder));
            assertAudited(folder.resolve("server-1/audit/server-1.log"));
        } finally {
            kubernetes.close();
        }
        kubernetes.close();

        assertFalse(Files.exists(folder));
        int port = kubernetes.address().getPort();
        assertThrows(
                ConnectException.class,
                () -> new Socket(InetAddress.getLoopbackAddress(), port).close());
    }

    /** By default the client's write is logged, and so is that of a controller in the process. */
    private static void assertAudited(Path log) {
        var wanted =
                List.of(
                        "\"objectRef\":{\"resource\":\"pods\",\"namespace\":\"default\",\"name\":\"a\"",
                        "\"username\":\"system:serviceaccount:kube-system:service-account-controller\"");
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> wanted.stream().allMatch(Files.readString(log)::contains));
    }

    @Test
    void manualShowsTheExampleThatRuns() throws Exception {
        String source =
                Files.readString(
                        Path.of(
                                "src/test/java/io/trireme/deploy/embedded/ControllerExampleIT.java"));
        String example =
                source.substring(source.indexOf("class ControllerExampleIT"))
                        .strip()
                        .indent(4)
                        .replaceAll("(?m)^ +$", "");

        assertTrue(
                Files.readString(Path.of("../docs/reference/java-api.md")).contains(example),
                example);
    }
}
