package io.trireme.node.kubelet.env;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.trireme.node.kubelet.reference.FakeNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

final class ContainerEnvironmentTest {
    private final FakeNode node = new FakeNode();

    @BeforeEach
    void addObjects() throws InterruptedException {
        node.put(ConfigMap.class, "c", "`data`:{`k`:`from-c`,`raw`:`$(k)`}");
        node.put(Secret.class, "s", "`data`:{`k`:`w6Q=`}");
    }

    @AfterEach
    void close() {
        node.close();
    }

    private Map<String, String> resolve(Pod pod) throws InterruptedException {
        var environment =
                new ContainerEnvironment(node.context, node.objects, FakeNode.ALLOCATABLE);
        await().until(() -> node.context.informers().unsynced().isEmpty());
        return environment.resolve(
                pod, pod.getSpec().getContainers().getFirst(), (_, _, _, _) -> new byte[0]);
    }

    @Test
    void laterSourcesOverrideAndSeeEarlierOnes() throws Exception {
        Pod pod =
                FakeNode.pod(
                        "u",
                        """
                        `containers`:[{`envFrom`:[{`configMapRef`:{`name`:`c`}},{`prefix`:`S_`,`secretRef`:{`name`:`s`}},
                            {`secretRef`:{`name`:`none`,`optional`:true}}],
                          `env`:[{`name`:`A`,`value`:`$(k) $(B)`},{`name`:`B`},{`name`:`k`,`value`:`own`},
                            {`name`:`C`,`valueFrom`:{`configMapKeyRef`:{`name`:`c`,`key`:`raw`}}},
                            {`name`:`D`,`valueFrom`:{`secretKeyRef`:{`name`:`s`,`key`:`none`,`optional`:true}}}]}]
                        """);

        assertEquals(
                Map.of(
                        "k",
                        "own",
                        "raw",
                        "$(k)",
                        "S_k",
                        "ä",
                        "A",
                        "from-c $(B)",
                        "B",
                        "",
                        "C",
                        "$(k)"),
                resolve(pod));
    }

    @Test
    void servicesOfTheNamespaceAreLinkedUnlessSwitchedOff() throws Exception {
        node.server.add(
                FakeNode.parse(
                        Service.class,
                        "{`metadata`:{`namespace`:`default`,`name`:`kubernetes`},`spec`:{`clusterIP`:`fd00::1`,`ports`:[{`port`:443}]}}"));
        node.put(Service.class, "headless", "`spec`:{`clusterIP`:`None`,`ports`:[{`port`:1}]}");
        node.put(
                Service.class,
                "my-db",
                "`spec`:{`clusterIP`:`10.96.0.7`,`ports`:[{`name`:`a-b`,`port`:53,`protocol`:`UDP`}]}");
        Pod pod =
                FakeNode.pod(
                        "u", "`containers`:[{`env`:[{`name`:`URL`,`value`:`$(MY_DB_PORT)`}]}]");

        var linked = new TreeMap<>(resolve(pod));
        assertEquals("tcp://[fd00::1]:443", linked.get("KUBERNETES_PORT"));
        linked.keySet().removeIf(name -> name.startsWith("KUBERNETES_"));
        assertEquals(
                Map.of(
                        "MY_DB_SERVICE_HOST",
                        "10.96.0.7",
                        "MY_DB_SERVICE_PORT",
                        "53",
                        "MY_DB_SERVICE_PORT_A_B",
                        "53",
                        "MY_DB_PORT",
                        "udp://10.96.0.7:53",
                        "MY_DB_PORT_53_UDP",
                        "udp://10.96.0.7:53",
                        "MY_DB_PORT_53_UDP_PROTO",
                        "udp",
                        "MY_DB_PORT_53_UDP_PORT",
                        "53",
                        "MY_DB_PORT_53_UDP_ADDR",
                        "10.96.0.7",
                        "URL",
                        "udp://10.96.0.7:53"),
                linked);

        pod.getSpec().setEnableServiceLinks(false);
        assertEquals("$(MY_DB_PORT)", resolve(pod).get("URL"));
        assertEquals("fd00::1", resolve(pod).get("KUBERNETES_SERVICE_HOST"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    `fieldRef`:{`fieldPath`:`metadata.uid`} | u
                    `fieldRef`:{`fieldPath`:`metadata.labels['a.io/b']`} | x
                    `fieldRef`:{`fieldPath`:`metadata.annotations['none']`} | ~~
                    `fieldRef`:{`fieldPath`:`status.podIPs`} | 10.1.0.2,fd01::2
                    `resourceFieldRef`:{`resource`:`requests.cpu`,`divisor`:`0`} | 1
                    `resourceFieldRef`:{`resource`:`requests.cpu`,`divisor`:`1m`} | 250
                    `resourceFieldRef`:{`resource`:`requests.memory`} | 0
                    `resourceFieldRef`:{`resource`:`limits.cpu`} | 4
                    `resourceFieldRef`:{`resource`:`limits.memory`,`divisor`:`1Mi`} | 64
                    `resourceFieldRef`:{`resource`:`limits.memory`,`containerName`:`init`} | 1000
                    """)
    void downwardApiGivesFieldsAndResources(String source, String expected) throws Exception {
        Pod pod =
                FakeNode.pod(
                        "u",
                        """
                        `resources`:{`limits`:{`memory`:`64Mi`}},
                        `initContainers`:[{`name`:`init`,`resources`:{`limits`:{`memory`:`1k`}}}],
                        `containers`:[{`name`:`c`,`resources`:{`requests`:{`cpu`:`250m`}},`env`:[{`name`:`V`,`valueFrom`:{%s}}]}]
                        """
                                .formatted(source));
        pod.getMetadata().setLabels(Map.of("a.io/b", "x"));
        pod.setStatus(
                FakeNode.parse(PodStatus.class, "{`podIPs`:[{`ip`:`10.1.0.2`},{`ip`:`fd01::2`}]}"));

        assertEquals(Map.of("V", expected), resolve(pod));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    `configMapKeyRef`:{`name`:`x`,`key`:`k`} | configmap "x" not found
                    `secretKeyRef`:{`name`:`x`,`key`:`k`} | secret "x" not found
                    `configMapKeyRef`:{`name`:`c`,`key`:`x`} | couldn't find key x in ConfigMap ns/c
                    `secretKeyRef`:{`name`:`s`,`key`:`x`} | couldn't find key x in Secret ns/s
                    `fileKeyRef`:{`key`:`k`,`path`:`p`} | environment variable key "k" not found in file "p"
                    `resourceFieldRef`:{`resource`:`limits.gpu`} | unsupported container resource : limits.gpu
                    """)
    void failuresHaveTheKubeletsText(String source, String message) {
        Pod pod =
                FakeNode.pod(
                        "u", "`containers`:[{`env`:[{`name`:`V`,`valueFrom`:{" + source + "}}]}]");

        assertEquals(
                message,
                assertThrows(ContainerConfigException.class, () -> resolve(pod)).getMessage());
    }

    @Test
    void variablesThatAreTooLargeTogetherAreRejected() {
        Pod pod = FakeNode.pod("u", "`containers`:[{`env`:[{`name`:`V0`,`value`:`x`}]}]");
        var env = pod.getSpec().getContainers().getFirst().getEnv();
        // Each doubles the one before: the last has 4 MiB, and all have 8 MiB.
        for (int i = 1; i <= 22; i++) {
            env.add(new EnvVar("V" + i, ("$(V" + (i - 1) + ")").repeat(2), null));
        }

        assertEquals(
                "the container's arguments or environment exceed Linux's limit of 6 MiB",
                assertThrows(ContainerConfigException.class, () -> resolve(pod)).getMessage());
    }

    private Map<String, String> resolveBinarySecret(String key) throws InterruptedException {
        node.put(Secret.class, "b", "`data`:{`random`:`a5/i/4HAeQ==`,`nul`:`YQBi`,`text`:`w6Q=`}");
        return resolve(
                FakeNode.pod(
                        "u",
                        "`containers`:[{`env`:[{`name`:`K`,`valueFrom`:{`secretKeyRef`:{`name`:`b`,`key`:`%s`}}}]}]"
                                .formatted(key)));
    }

    @Test
    void binaryKeyGivesAWarningOnlyIfItIsUsed() throws InterruptedException {
        assertEquals(Map.of("K", "ä"), resolveBinarySecret("text"));
        assertEquals(List.of(), node.events);

        resolveBinarySecret("random");

        assertEquals(
                List.of(
                        "Warning InvalidEnvironmentVariableValue: Key random of Secret b is not valid UTF-8, so its variable has U+FFFD in place of the invalid bytes. Mount the Secret as a volume instead."),
                node.events);
    }

    @Test
    void nulByteIsRejectedWithoutQuotingTheValue() {
        var thrown = assertThrows(ContainerConfigException.class, () -> resolveBinarySecret("nul"));

        assertEquals("environment variable \"K\" contains a NUL byte", thrown.getMessage());
    }
}
