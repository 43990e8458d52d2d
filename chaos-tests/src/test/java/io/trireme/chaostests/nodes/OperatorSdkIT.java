package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaostests.nodes.GreetingOperator.Greeting;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.time.Duration;
import java.util.TreeMap;

/** An operator with a finalizer, server-side apply and leader election, in two pods. */
@Tag("add-ons")
@Tag("root")
@ExtendWith(SharedNodes.class)
final class OperatorSdkIT {
    private final TestNamespace namespace;
    private final TreeMap<String, String> wanted = new TreeMap<>();

    OperatorSdkIT(TestNamespace namespace) {
        this.namespace = namespace;
    }

    @Test
    void operatorConvergesWhileServersAndItsLeaderAreKilled(RealNodes nodes) throws Exception {
        namespace.kubectl(
                "create",
                "configmap",
                "jvm",
                "--from-literal=JAVA=" + System.getProperty("java.home") + "/bin/java",
                "--from-literal=CLASSPATH=" + System.getProperty("java.class.path"));
        AddOns.apply(namespace, "operator.yaml");
        namespace.kubectl("wait", "--for=condition=Established", "crd/greetings.operator.test");
        change("first");
        awaitConverged();

        for (String server : nodes.cluster().servers()) {
            change("before-" + server);
            nodes.cluster().kill(server);
            change("without-" + server);
            awaitConverged();
            nodes.cluster().restart();
        }

        namespace.kubectl(
                "delete",
                "pod",
                namespace.kubectl(
                        "get", "lease/operator", "--output=jsonpath={.spec.holderIdentity}"));
        namespace.client().resources(Greeting.class).delete();
        wanted.clear();
        awaitConverged();
    }

    /** Deletes a Greeting, creates three, and updates the others. */
    private void change(String text) {
        var greetings = namespace.client().resources(Greeting.class);
        if (!wanted.isEmpty()) {
            greetings.withName(wanted.pollFirstEntry().getKey()).delete();
        }
        wanted.replaceAll((_, _) -> text);
        for (int i = 0; i < 3; i++) {
            wanted.put(text + "-" + i, text);
        }
        for (String name : wanted.keySet()) {
            var greeting = Greeting.named(namespace.name(), name);
            greeting.setSpec(new GreetingOperator.Text(text));
            greetings.resource(greeting).serverSideApply();
        }
    }

    private void awaitConverged() {
        await().pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    var reported = new TreeMap<String, String>();
                    for (var greeting :
                            namespace.client().resources(Greeting.class).list().getItems()) {
                        reported.put(
                                greeting.getMetadata().getName(),
                                greeting.getStatus() == null ? "" : greeting.getStatus().text());
                    }
                    assertEquals(wanted, reported);
                    var applied = new TreeMap<String, String>();
                    for (var map :
                            namespace
                                    .client()
                                    .configMaps()
                                    .withLabel("greeting")
                                    .list()
                                    .getItems()) {
                        applied.put(map.getMetadata().getName(), map.getData().get("text"));
                    }
                    assertEquals(wanted, applied);
                });
    }
}
