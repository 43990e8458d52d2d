package io.trireme.chaos.nodes;

import static io.trireme.chaos.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The real Traefik, in a pod, serves an Ingress with TLS on a LoadBalancer address. */
@Tag("add-ons")
@Tag("root")
@ExtendWith(SharedNodes.class)
final class TraefikIT {
    private static final String RESPONSE = "hello from web-";

    @Test
    void noRequestFailsInARollingUpdate(RealNodes nodes, TestNamespace namespace, @TempDir Path tls)
            throws Exception {
        AddOns.require("curl", "Debian");
        Programs.HOST.output(
                "install",
                AddOns.require("traefik", "conda-forge"),
                nodes.cluster().folder() + "/traefik");
        AddOns.certify(tls, "DNS:web.test");
        namespace.kubectl(
                "create",
                "secret",
                "tls",
                "web",
                "--cert=" + tls + "/tls.crt",
                "--key=" + tls + "/tls.key");
        AddOns.apply(namespace, "traefik.yaml");
        namespace.createExample();
        String address =
                await().until(
                                () ->
                                        namespace.kubectl(
                                                "get",
                                                "ingress/web",
                                                "--output=jsonpath={.status.loadBalancer.ingress[0].ip}"),
                                text -> !text.isEmpty());
        String script =
                """
    get() { curl -sSf -m 30 --noproxy '*' --cacert "$0/tls.crt" --resolve "web.test:443:$1" https://web.test; }
    until get "$1"; do sleep 0.5; done
    while :; do get "$1" 2>&1; sleep 0.05; done
    """;

        try (var client = nodes.onGateway().start("sh", "-c", script, tls.toString(), address)) {
            await().until(() -> Set.copyOf(client.lines()).size() >= 3);
            namespace.kubectl("rollout", "restart", "deployment/web");
            namespace.kubectl("rollout", "status", "deployment/web");
            await().until(
                            () ->
                                    namespace
                                                    .client()
                                                    .pods()
                                                    .withLabel("app", "web")
                                                    .list()
                                                    .getItems()
                                                    .size()
                                            == 3);
            int before = client.lines().size();
            await().until(() -> client.lines().size() > before + 30);

            List<String> responses = client.lines();
            assertEquals(
                    List.of(),
                    responses.stream().filter(line -> !line.startsWith(RESPONSE)).toList());
            assertEquals(6, Set.copyOf(responses).size(), "old and new pods have responded");
            System.out.println(responses.size() + " requests through Traefik");
        }
    }
}
