package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.trireme.api.pod.PeerGroup;
import io.trireme.api.pod.TrafficPolicy;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.json.ObjectCodec;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** The slices that hold the peers of NetworkPolicies. */
final class NetworkPolicyControllerTest {
    private static final String CLIENTS = "`podSelector`:{`matchLabels`:{`app`:`client`}}";

    private final FakeCluster cluster = new FakeCluster();
    private final ApiClient client = new ApiClient(cluster.server);
    private ControllerManager manager;

    @BeforeEach
    void open() {
        List.of("shop", "other", "kube-system")
                .forEach(name -> cluster.server.add(namespace(name)));
        manager = cluster.openManager(ControllerManagerConfig.of("a", "PEM"));
    }

    @AfterEach
    void close() {
        manager.close();
        cluster.close();
    }

    @Test
    void membersFollowLabelsOfPodsAndNamespaces() throws Exception {
        addPod("shop", "own", "10.0.0.1", "");
        addPod("other", "far", "fd00::2", "");
        addPod("shop", "host", "192.168.0.1", "`hostNetwork`:true,");
        addPod("shop", "loopback", "127.0.0.1", "");
        var policy =
                addPolicy(
                        "`ingress`:[{`from`:[{%1$s},{%1$s,`namespaceSelector`:{`matchLabels`:{`team`:`x`}}}]}]"
                                .formatted(CLIENTS));
        awaitPublished("10.0.0.1");

        client.resource(Namespace.class)
                .patch(ObjectKey.clusterScoped("other"), PatchType.MERGE, label("team", "x"));
        awaitPublished("10.0.0.1", "fd00::2");
        client.resource(Pod.class)
                .patch(new ObjectKey("shop", "own"), PatchType.MERGE, label("app", "none"));
        awaitPublished("fd00::2");

        client.resource(NetworkPolicy.class).delete(policy);
        eventually(() -> assertEquals(List.of(), cluster.server.stored(EndpointSlice.class)));
    }

    @Test
    void addressOfTwoPodsIsWithdrawnUntilOneIsGone() throws Exception {
        addPolicy("`ingress`:[{`from`:[{" + CLIENTS + "}]}]");
        addPod("shop", "first", "10.0.0.1", "");
        awaitPublished("10.0.0.1");

        Pod second = addPod("other", "second", "10.0.0.1", "");
        awaitPublished();

        client.resource(Pod.class).delete(second);
        awaitPublished("10.0.0.1");
    }

    @Test
    void namedPortOfEgressIsPublishedWithItsNumber() {
        addPod("other", "server", "10.0.0.1", "");

        addPolicy("`egress`:[{`ports`:[{`port`:`web`},{`port`:`web`,`protocol`:`UDP`}]}]");

        awaitPublished("10.0.0.1 port 8080");
    }

    @Test
    void oversizedPolicyIsReported() {
        addPolicy(
                "`ingress`:["
                        + String.join(",", Collections.nCopies(TrafficPolicy.TERMS_MAX + 1, "{}"))
                        + "]");

        eventually(() ->
                assertEquals(
                        List.of("PolicyTooLarge"),
                        cluster.server.stored(Event.class).stream()
                                .filter(event ->
                                        "NetworkPolicy".equals(event.getInvolvedObject().getKind()))
                                .map(Event::getReason)
                                .toList()));
    }

    private static Map<String, Object> label(String key, String value) {
        return Map.of("metadata", Map.of("labels", Map.of(key, value)));
    }

    private static <T> T parse(Class<T> type, String json) {
        return ObjectCodec.read(json.replace('`', '"').getBytes(UTF_8), type);
    }

    private NetworkPolicy addPolicy(String rules) {
        return cluster.server.add(
                parse(
                        NetworkPolicy.class,
                        "{`metadata`:{`namespace`:`shop`,`name`:`p`},`spec`:{`podSelector`:{},"
                                + rules
                                + "}}"));
    }

    private Pod addPod(String namespace, String name, String address, String spec) {
        return cluster.server.add(
                parse(
                        Pod.class,
                        """
                        {`metadata`:{`namespace`:`%s`,`name`:`%s`,`labels`:{`app`:`client`}},
                         `spec`:{%s`containers`:[{`name`:`c`,`ports`:[{`name`:`web`,`containerPort`:8080}]}]},
                         `status`:{`phase`:`Running`,`podIPs`:[{`ip`:`%s`}]}}\
                        """
                                .formatted(namespace, name, spec, address)));
    }

    private void awaitPublished(String... expected) {
        eventually(() -> assertEquals(List.of(expected), published()));
    }

    private List<String> published() {
        var members = new ArrayList<String>();
        for (EndpointSlice slice : cluster.server.stored(EndpointSlice.class)) {
            if (PeerGroup.findId(slice.getMetadata()).isPresent()) {
                String port =
                        slice.getPorts().isEmpty()
                                ? ""
                                : " port " + slice.getPorts().getFirst().getPort();
                slice.getEndpoints()
                        .forEach(one -> members.add(one.getAddresses().getFirst() + port));
            }
        }
        return members.stream().sorted().toList();
    }
}
