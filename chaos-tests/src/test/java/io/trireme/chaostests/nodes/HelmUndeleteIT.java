package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A namespace with a Helm release, a Secret and data on a volume survives its deletion. */
@Tag("add-ons")
@Tag("root")
@ExtendWith(SharedNodes.class)
final class HelmUndeleteIT {
    private static final String POD = "shop-0";
    private static final String CHART = "src/test/resources/add-ons/shop";

    private final RealNodes nodes;
    private final TestNamespace namespace;

    @TempDir private Path home;

    HelmUndeleteIT(RealNodes nodes, TestNamespace namespace) {
        this.nodes = nodes;
        this.namespace = namespace;
    }

    @Test
    void namespaceComesBackAfterARestartServesItsDataAndIsUpgraded() throws Exception {
        helm("install", "shop", CHART, "--set=password=sesame");
        namespace.awaitReady(POD);
        namespace.exec(POD, "sh", "-c", "echo 42 orders >/data/orders");
        String address = serviceAddress();
        namespace.kubectl("delete", "namespace", namespace.name());
        await().until(() ->
                nodes.client().persistentVolumes().list().getItems().stream()
                        .noneMatch(volume ->
                                volume.getSpec().getClaimRef() != null
                                        && volume.getSpec()
                                                .getClaimRef()
                                                .getNamespace()
                                                .equals(namespace.name())));
        nodes.cluster().trireme("down").requireSuccess();
        nodes.cluster().restart();

        String printed =
                nodes.cluster()
                        .trireme("undelete", "namespace", namespace.name(), "--yes")
                        .requireSuccess()
                        .out();

        assertTrue(printed.contains("with its data"), printed);
        assertEquals(address, serviceAddress());
        assertServes("hello sesame");
        assertEquals(
                "StatefulSet",
                namespace.kubectl(
                        "get",
                        "pvc",
                        "data-" + POD,
                        "-o=jsonpath={.metadata.ownerReferences[*].kind}"));

        helm("upgrade", "shop", CHART, "--set=password=changed,greeting=welcome");

        namespace.kubectl("rollout", "status", "statefulset/shop");
        assertServes("welcome changed");
        assertTrue(helm("status", "shop").contains("REVISION: 2"));
    }

    private String serviceAddress() {
        return namespace.client().services().withName("shop").require().getSpec().getClusterIP();
    }

    private void assertServes(String environment) throws Exception {
        namespace.awaitReady(POD);
        assertEquals(environment, namespace.exec(POD, "sh", "-c", "echo $GREETING $PASSWORD"));
        await().untilAsserted(() ->
                assertEquals(
                        "42 orders",
                        namespace.exec(POD, "timeout", "5", "wget", "-qO-", "http://shop/orders")));
    }

    private String helm(String... arguments) throws IOException, InterruptedException {
        var command =
                Stream.of(
                        "env",
                        "HOME=" + home,
                        AddOns.require("helm", "conda-forge's kubernetes-helm"),
                        "--kubeconfig=" + nodes.cluster().kubeconfig(),
                        "--namespace=" + namespace.name());
        return Programs.HOST.output(
                Stream.concat(command, Stream.of(arguments)).toArray(String[]::new));
    }
}
