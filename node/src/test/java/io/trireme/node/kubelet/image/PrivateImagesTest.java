package io.trireme.node.kubelet.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Secret;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.RuntimeLabels;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.task.Tasks;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/** The pods that may use an image of a registry whose passwords begin with "right". */
final class PrivateImagesTest {
    private static final String NAME = "a.example/app:1";
    private static final String ID = "sha256:" + "1".repeat(64);
    private static final String DIGEST = "a.example/app@sha256:" + "2".repeat(64);
    private static final Cri.Image IMPORTED =
            Cri.Image.newBuilder().setId(ID).addRepoTags(NAME).build();
    private static final Cri.Image PULLED = IMPORTED.toBuilder().addRepoDigests(DIGEST).build();

    private final FakeNode node = new FakeNode();
    private final List<Cri.Image> images = new CopyOnWriteArrayList<>();
    private final List<Cri.Container> containers = new ArrayList<>();
    private final ContainerRuntime runtime =
            (ContainerRuntime)
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {ContainerRuntime.class},
                            (_, method, arguments) -> respond(method.getName(), arguments));

    @TempDir private Path root;
    private boolean open;
    private boolean registryDown;
    private Callable<?> beforePullReturns = () -> "";
    private Optional<PeerImages> peers = Optional.empty();
    private ImagePuller puller;
    private Pod owner;
    private Pod stranger;

    @BeforeEach
    void start() throws InterruptedException {
        puller = startAgent(false);
        owner = pod("shop", "right");
        stranger = pod("other", "guess");
    }

    @AfterEach
    void close() {
        node.close();
    }

    private Object respond(String call, Object[] arguments) throws Exception {
        return switch (call) {
            case "images" -> List.copyOf(images);
            case "containers" -> containers;
            case "findImage" ->
                    images.stream()
                            .filter(one -> ImageGrants.isNamed(one, (String) arguments[0]))
                            .findAny();
            case "pullImage" -> {
                String password = ((Cri.PullImageRequest) arguments[0]).getAuth().getPassword();
                if (registryDown || !(open || password.startsWith("right"))) {
                    throw new CriException(
                            CriException.Kind.OTHER,
                            "Unknown",
                            registryDown ? "dial tcp" : "status: 401 Unauthorized");
                }
                images.clear();
                images.add(PULLED);
                beforePullReturns.call();
                yield ID;
            }
            default -> throw new AssertionError(call);
        };
    }

    private ImagePuller startAgent(boolean ranPods) {
        return new ImagePuller(
                runtime,
                node.objects,
                new NodeCredentials(root, List.of()),
                new PullRecords(root, runtime, ranPods),
                peers);
    }

    private static String dockerConfig(String password) {
        return "{\"auths\":{\"a.example\":{\"username\":\"u\",\"password\":\"" + password + "\"}}}";
    }

    private static Pod podWithoutSecret(String namespace) {
        Pod pod = FakeNode.pod("u", "");
        pod.getMetadata().setNamespace(namespace);
        return pod;
    }

    /** Creates the namespace's pull Secret, or changes its password. */
    private Pod pod(String namespace, String password) throws InterruptedException {
        String encoded = Base64.getEncoder().encodeToString(dockerConfig(password).getBytes(UTF_8));
        var secrets = node.client.resource(Secret.class);
        Optional<Secret> existing = secrets.find(namespace, "s");
        Secret secret =
                existing.orElse(
                        FakeNode.parse(
                                Secret.class,
                                "{`metadata`:{`namespace`:`" + namespace + "`,`name`:`s`}}"));
        secret.getData().put(".dockerconfigjson", encoded);
        var _ = existing.isPresent() ? secrets.update(secret) : secrets.create(secret);
        Pod pod = FakeNode.pod("u", "`imagePullSecrets`:[{`name`:`s`}]");
        pod.getMetadata().setNamespace(namespace);
        return pod;
    }

    private void pull(Pod pod) throws InterruptedException {
        var _ =
                puller.pull(
                        pod,
                        request("c", NAME),
                        Cri.PodSandboxConfig.getDefaultInstance(),
                        node.context.events());
    }

    private static PodImages.Request request(String fieldPath, String image) {
        return new PodImages.Request(fieldPath, image, "IfNotPresent");
    }

    private boolean mayUse(Pod pod) throws InterruptedException {
        return puller.findUsable(pod, request("c", NAME)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {NAME, "digest", "id"})
    void podWithoutTheCredentialsCannotUseTheImageByAnyName(String form) throws Exception {
        var request = request("c", form.equals("id") ? ID : form.equals("digest") ? DIGEST : NAME);
        pull(owner);

        for (ImagePuller agent : List.of(puller, startAgent(true))) {
            assertEquals(Optional.empty(), agent.findUsable(stranger, request));
            assertEquals(Optional.empty(), agent.findUsable(podWithoutSecret("shop"), request));
            assertEquals(Optional.of(PULLED), agent.findUsable(owner, request("c", NAME)));
        }
        assertThrows(CriException.class, () -> pull(stranger));
        assertFalse(mayUse(stranger));
        assertFalse(Files.readString(root.resolve("image-pulls.json")).contains("right"));
    }

    @Test
    void pullPolicyNeverSaysWhetherTheImageOrTheSecretIsMissing() throws Exception {
        var never = new PodImages.Request("c", NAME, "Never");
        var sandbox = Cri.PodSandboxConfig.getDefaultInstance();
        try (var tasks = new Tasks()) {
            var pod = new PodImages(puller, node.context.events(), tasks, new Wakeup());
            var _ = pod.ensure(stranger, never, sandbox);
            pull(owner);
            var _ = pod.ensure(stranger, never, sandbox);
        }

        String prefix = "Warning ErrImageNeverPull: Container image \"" + NAME + "\" ";
        assertEquals(
                List.of(
                        prefix + "is not present with pull policy of Never",
                        prefix
                                + "needs the pod's own pull secret, which the pull policy Never cannot check"),
                node.events);
    }

    @Test
    void samePasswordOrSameSecretNeedsNoRegistry() throws Exception {
        pull(owner);

        assertTrue(mayUse(pod("team", "right")));
        assertTrue(mayUse(pod("team", "rotated")));
        assertTrue(mayUse(pod("shop", "rotated too")));
    }

    @Test
    void otherValidPasswordIsCheckedOnce() throws Exception {
        pull(owner);
        Pod second = pod("team", "right too");
        assertFalse(mayUse(second));

        pull(second);

        assertTrue(mayUse(second) && mayUse(owner));
        assertFalse(mayUse(stranger));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pullWithoutAPodsSecretOpensTheImageToAll(boolean anonymous) throws Exception {
        pull(owner);
        open = anonymous;
        if (!anonymous) {
            Files.writeString(root.resolve("config.json"), dockerConfig("right for the node"));
        }

        pull(podWithoutSecret("team"));

        assertTrue(mayUse(stranger));
    }

    @Test
    void preloadedImageStaysOpenWhenAPodPullsIt() throws Exception {
        images.add(PULLED);
        assertTrue(mayUse(stranger));

        pull(owner);

        assertTrue(mayUse(stranger));
    }

    @Test
    void imageThatIsImportedAfterAFailedPullIsOpen() throws Exception {
        assertThrows(CriException.class, () -> pull(stranger));

        images.add(IMPORTED);

        assertTrue(mayUse(podWithoutSecret("team")));
    }

    @Test
    void imageIsPrivateBeforeItsPullReturnsEvenIfTheAgentDiesThen() throws Exception {
        var usable = new ArrayList<Boolean>();
        beforePullReturns =
                () -> {
                    usable.add(mayUse(stranger));
                    return usable.add(
                            startAgent(true).findUsable(stranger, request("c", NAME)).isPresent());
                };

        pull(owner);

        assertEquals(List.of(false, false), usable);
    }

    @Test
    void pullThatCannotBeRecordedDoesNotBegin() throws Exception {
        Files.createDirectories(root.resolve("image-pulls.json.new/blocked"));

        assertThrows(UncheckedIOException.class, () -> pull(owner));

        assertEquals(List.of(), images);
    }

    @Test
    void podRestartsWithoutItsSecretButAChangedImageIsChecked() throws Exception {
        pull(owner);
        Pod saved = podWithoutSecret("shop");
        var volume = request(PodImages.volumePath("v"), NAME);

        saved.setStatus(status("", NAME, ""));
        assertFalse(mayUse(saved));
        assertEquals(Optional.empty(), puller.findUsable(saved, volume));
        saved.setStatus(status("containerd://1", "busybox:1", "sha256:b"));
        assertFalse(mayUse(saved));
        assertEquals(Optional.of(PULLED), puller.findUsable(saved, volume));
        saved.setStatus(status("containerd://1", "alias:1", DIGEST));
        assertTrue(mayUse(saved));
    }

    private static PodStatus status(String container, String image, String imageId) {
        return FakeNode.parse(
                PodStatus.class,
                "{`containerStatuses`:[{`containerID`:`%s`,`image`:`%s`,`imageID`:`%s`,`volumeMounts`:[{`name`:`v`}]}]}"
                        .formatted(container, image, imageId));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void imageWithALostOrMissingRecordStaysWithTheNamespacesThatRunIt(boolean damaged)
            throws Exception {
        if (damaged) {
            Files.writeString(root.resolve("image-pulls.json"), "{");
        }
        images.add(PULLED);
        containers.add(
                Cri.Container.newBuilder()
                        .setImageRef(ID)
                        .putLabels(RuntimeLabels.POD_NAMESPACE, "shop")
                        .build());
        puller = startAgent(true);
        assertFalse(mayUse(stranger));

        containers.clear();
        puller = startAgent(true);

        assertTrue(mayUse(owner));
    }

    @Test
    void unusedImageWithoutARecordNeedsTheRegistryAlsoAfterARestart() throws Exception {
        images.add(PULLED);
        puller = startAgent(true);
        assertFalse(mayUse(stranger));

        puller = startAgent(true);

        assertFalse(mayUse(stranger));
    }

    @Test
    void imageThatWasPulledDuringARollbackStaysWithTheNamespacesThatRunIt() throws Exception {
        var _ = puller.records().sync();
        assertTrue(Files.exists(root.resolve("image-pulls.json")));
        images.add(PULLED);
        containers.add(
                Cri.Container.newBuilder()
                        .setImageRef(ID)
                        .putLabels(RuntimeLabels.POD_NAMESPACE, "shop")
                        .build());

        puller = startAgent(true);

        assertFalse(mayUse(stranger));
        assertTrue(mayUse(podWithoutSecret("shop")));
    }

    @Test
    void imageThatIsPreloadedBesideTheAgentStaysOpenAfterARestart() throws Exception {
        puller = startAgent(true);
        var _ = puller.records().sync();
        images.add(PULLED);
        var _ = puller.records().sync();

        puller = startAgent(true);

        assertTrue(mayUse(stranger));
    }

    @Test
    void imageThatWasImportedBeforeThereWereRecordsIsOpen() throws Exception {
        images.add(IMPORTED);
        puller = startAgent(true);

        assertTrue(mayUse(stranger));
    }

    @Test
    void imageFromAnotherNodeIsOnlyForTheSecretsOfItsPod() throws Exception {
        registryDown = true;
        peers =
                Optional.of(_ -> {
                    images.add(PULLED);
                    return new PulledImage(PULLED, Optional.of("n2"));
                });
        puller = startAgent(false);

        pull(owner);

        assertTrue(mayUse(owner));
        assertFalse(mayUse(pod("team", "right")), "no registry has checked that password");
    }

    @Test
    void unavailableRegistryDoesNotOpenAPresentImage() throws Exception {
        pull(owner);
        registryDown = true;
        // The fake API server allows no transfer.
        peers =
                Optional.of(
                        new ImageFetcher(
                                node.client,
                                runtime,
                                _ -> {
                                    throw new IOException("no peer was named");
                                }));
        puller = startAgent(true);

        assertThrows(CriException.class, () -> pull(stranger));

        assertFalse(mayUse(stranger));
    }

    @Test
    void recordsAreBoundedByTheImagesAndTheirNewestGrants() {
        var grants = ImageGrants.empty();
        grants.add("sha256:gone", List.of("a"));
        grants.add(
                ID,
                IntStream.rangeClosed(0, ImageGrants.GRANTS_MAX)
                        .mapToObj(Integer::toString)
                        .toList());

        grants.settle(List.of(PULLED), List.of());

        assertEquals(List.of(ID), List.copyOf(grants.images().keySet()));
        assertFalse(grants.admits(PULLED, List.of("0")));
        assertTrue(grants.admits(PULLED, List.of("1")));
    }
}
