package io.trireme.server.images;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.GroupResource;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ObjectReader;
import io.trireme.node.kubelet.image.ImageSources;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The pod {@code ns/new} on node {@code n0} needs an image. The servers' nodes are n2 and n3. */
final class ImageSourcesRouteTest implements ObjectReader {
    private static final String GOOD = "sha256:" + "1".repeat(64);
    private static final String EVIL = "sha256:" + "e".repeat(64);
    private static final String NAME = "docker.io/library/app";
    private static final String NO_SIBLING = "no other node has run it";
    private static final String NOT_ON_A_SERVER = "no server's node has its tag";

    private final Map<String, ObjectNode> objects = new TreeMap<>();
    private String image = "app:1";

    @Override
    public List<ObjectNode> list(GroupResource resource, String namespace) {
        return objects.entrySet().stream()
                .filter(one -> one.getKey().startsWith(resource.resource() + "/" + namespace + "/"))
                .map(Map.Entry::getValue)
                .toList();
    }

    @Override
    public Optional<ObjectNode> find(GroupResource resource, String namespace, String name) {
        return Optional.ofNullable(objects.get(resource.resource() + "/" + namespace + "/" + name));
    }

    @Override
    public AutoCloseable onChange(GroupResource resource, Runnable listener) {
        throw new UnsupportedOperationException();
    }

    @BeforeEach
    void addNodes() {
        for (String name : List.of("n0", "n1", "n2", "n3")) {
            node(name, "True", "");
        }
        pod("ns/new", "n0", "");
    }

    private ObjectNode put(String key, String json) {
        objects.put(key, (ObjectNode) JsonMapper.shared().readTree(json.replace('`', '"')));
        return objects.get(key);
    }

    private void node(String name, String ready, String listedDigest) {
        String label =
                List.of("n2", "n3").contains(name)
                        ? "node-role.kubernetes.io/control-plane"
                        : "worker";
        put(
                "nodes//" + name,
                """
                {`metadata`:{`name`:`%s`,`labels`:{`%5$s`:``}},
                 `status`:{`conditions`:[{`type`:`Ready`,`status`:`%s`}],
                 `addresses`:[{`type`:`InternalIP`,`address`:`192.0.2.1`}],
                 `daemonEndpoints`:{`kubeletEndpoint`:{`Port`:10250}},
                 `images`:[{`names`:[`%3$s@%4$s`,`%3$s:1`]}]}}
                """
                        .formatted(name, ready, NAME, listedDigest, label));
    }

    private ObjectNode pod(String key, String node, String digest) {
        return put(
                "pods/" + key,
                """
                {`metadata`:{`generation`:1},
                 `spec`:{`nodeName`:`%s`,`containers`:[{`name`:`c`,`image`:`%s`,`imagePullPolicy`:`IfNotPresent`}]},
                 `status`:{`containerStatuses`:[{`name`:`c`,`image`:`%s:1`,`imageID`:`%3$s@%s`}]}}
                """
                        .formatted(node, image, NAME, digest));
    }

    private static void addSecret(ObjectNode pod) {
        pod.withArray("/spec/imagePullSecrets").addObject().put("name", "registry");
    }

    private ImageSources ask(String caller) {
        return new ImageSourcesRoute(this)
                .decide(caller, new ImageSources.Query("ns", "new", image));
    }

    private void assertAllowed(String... peers) {
        assertEquals(GOOD, ask("n0").digest());
        assertEquals(
                List.of(peers),
                ask("n0").peers().stream().map(ImageSources.Peer::name).sorted().toList());
    }

    private void assertDenied(String caller, String reason) {
        var status = assertThrows(ApiStatusException.class, () -> ask(caller)).status();
        assertEquals(403, status.code());
        assertTrue(status.message().contains(reason), status.message());
    }

    @Test
    void lostNodeStillVouchesButIsNotAsked() {
        pod("ns/a", "n1", GOOD);
        pod("ns/b", "n2", GOOD).withObject("/metadata").put("generation", 2);
        node("n2", "Unknown", "");
        assertAllowed("n1");

        node("n1", "False", "");
        assertDenied("n0", "none of the nodes that have run it is ready");
    }

    @Test
    void workersCannotChooseTheDigestHoweverManyReportIt() {
        for (String worker : List.of("w1", "w2", "w3")) {
            pod("ns/on-" + worker, worker, EVIL);
            node(worker, "True", EVIL);
        }
        assertDenied("n0", NOT_ON_A_SERVER);

        node("n2", "True", GOOD);
        assertDenied("n0", "no node has run the digest");

        pod("ns/a", "n1", GOOD);
        assertAllowed("n1");
        assertDenied("w1", "neither has this pod nor may send");
    }

    @Test
    void tagOnWhichServersDisagreeIsNotShared() {
        pod("ns/a", "n1", GOOD);
        pod("ns/b", "n2", GOOD);
        node("n3", "True", EVIL);

        assertDenied("n0", "different digests");
    }

    @Test
    void nodeThatOnlyListsTheImageVouchesButDoesNotSend() {
        node("n2", "True", GOOD);
        node("n3", "True", GOOD);
        assertDenied("n0", NO_SIBLING);

        pod("ns/a", "n1", GOOD);
        assertAllowed("n1");
        assertDenied("n2", "neither has this pod nor may send");
    }

    @Test
    void digestOfAnotherRepositorySaysNothingAboutTheTag() {
        String foreign = "example.com/other@" + EVIL;
        pod("ns/a", "n1", EVIL);
        objects.get("nodes//n2").withArray("/status/images/0/names").add(foreign);
        assertDenied("n0", NOT_ON_A_SERVER);

        pod("ns/b", "n2", "").withObject("/status/containerStatuses/0").put("imageID", foreign);
        assertDenied("n0", NOT_ON_A_SERVER);
    }

    @Test
    void imageFromDockerSaveIsKnownByItsConfiguration() {
        pod("ns/a", "n1", "").withObject("/status/containerStatuses/0").put("imageID", GOOD);
        pod("ns/b", "n2", "").withObject("/status/containerStatuses/0").put("imageID", GOOD);

        assertAllowed("n1", "n2");
    }

    @Test
    void digestInTheNameNeedsNoAgreement() {
        image = "app@" + GOOD;
        pod("ns/new", "n0", "");
        pod("ns/a", "n1", EVIL);

        assertAllowed("n1");
        assertEquals(new ImageSources("n0", GOOD, List.of()), ask("n1"));
    }

    @Test
    void otherNamespacesMirrorPodsAndTheNodeItselfDoNotCount() {
        node("n3", "True", GOOD);
        pod("other/a", "n1", GOOD);
        pod("ns/b", "n2", GOOD)
                .withObject("/metadata/annotations")
                .put("kubernetes.io/config.mirror", "");
        pod("ns/c", "n0", GOOD);

        assertDenied("n0", NO_SIBLING);
    }

    @Test
    void podNeedsItsSiblingsPullSecrets() {
        addSecret(pod("ns/a", "n1", GOOD));
        addSecret(pod("ns/b", "n2", GOOD));
        assertDenied("n0", NO_SIBLING);

        addSecret(objects.get("pods/ns/new"));
        assertAllowed("n1", "n2");
    }

    @Test
    void statusOfTheFormerImageDoesNotCount() {
        image = "app:2";
        pod("ns/new", "n0", "");
        pod("ns/a", "n1", GOOD).withObject("/metadata").put("generation", 2);
        pod("ns/b", "n2", GOOD).withObject("/metadata").put("generation", 2);

        assertDenied("n0", NO_SIBLING);
    }

    @Test
    void podMustBeARegularOneThatWaitsForThisImage() {
        pod("ns/a", "n1", GOOD);
        pod("ns/b", "n2", GOOD);
        String reason = "no container with this image and the policy IfNotPresent";

        pod("ns/new", "n0", "").withObject("/spec/containers/0").put("imagePullPolicy", "Always");
        assertDenied("n0", reason);
        pod("ns/new", "n0", "").withObject("/spec/containers/0").put("image", "other:1");
        assertDenied("n0", reason);
        pod("ns/new", "n0", "").withObject("/status").put("phase", "Failed");
        assertDenied("n0", reason);
        pod("ns/new", "n0", "")
                .withObject("/metadata/annotations")
                .put("kubernetes.io/config.mirror", "");
        assertDenied("n0", reason);
        objects.remove("pods/ns/new");
        assertDenied("n0", "neither has this pod nor may send");
    }
}
