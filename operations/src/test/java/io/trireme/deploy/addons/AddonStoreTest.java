package io.trireme.deploy.addons;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.Fence;
import io.trireme.deploy.addons.AddonStatus.Finding;
import io.trireme.deploy.addons.AddonStatus.Phase;
import io.trireme.deploy.addons.AddonStore.Entry;
import io.trireme.deploy.addons.AddonStore.Spec;
import io.trireme.deploy.addons.AddonStore.State;
import io.trireme.deploy.addons.AddonStore.Stored;
import io.trireme.deploy.addons.Change.Action;
import io.trireme.deploy.admin.RejectedException;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.status.ServerReleases;
import io.trireme.store.AnswerSpace;
import io.trireme.store.Bytes;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Consistency;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

final class AddonStoreTest {
    private static final Stored<State> FIRST_STATE = new Stored<>(State.NONE, Revision.ZERO);
    private static final Spec SPEC = new Spec("1", Action.ADD, "a.yaml", "", Map.of(), false);

    private final Store keys = new InMemoryStore();
    private final AddonStore store = new AddonStore(keys);

    @Test
    void formerLeaderCannotWriteOrErase() {
        assertTrue(
                store.submit(
                        "a",
                        Revision.ZERO,
                        Revision.ZERO,
                        new Draft(SPEC, "", Optional.empty(), HookQueue.NONE, List.of())));
        Revision spec = store.findSpec("a").orElseThrow().revision();
        Fence former = store.takeFence();
        Fence current = store.takeFence();

        assertTrue(store.isSuperseded(former));
        assertEquals(Optional.empty(), store.writeState(former, "a", FIRST_STATE));
        assertFalse(store.erase(former, "a", spec));
        assertTrue(store.writeState(current, "a", FIRST_STATE).isPresent());
        assertTrue(store.erase(current, "a", spec));
    }

    @Test
    void newLeaderStartsNoWorkerUntilItHasCaughtUp() {
        var lagging =
                new ForwardingStore(keys) {
                    @Override
                    public RangeOutcome range(RangeRequest request, AnswerSpace space) {
                        if (request.consistency() == Consistency.LINEARIZABLE) {
                            throw new StoreException.Unavailable("no quorum");
                        }
                        return super.range(request, space);
                    }
                };
        try (var controller = new AddonController(new AddonStore(lagging), null, null, _ -> true)) {
            for (int step = 0; step < 2; step++) {
                assertThrows(
                        StoreException.Unavailable.class,
                        () -> controller.step(true, Map.of("a", SPEC)));
            }
        }
    }

    @Test
    void onlyOneOfTwoConcurrentClaimsSucceeds() {
        Fence fence = store.takeFence();
        Revision seen = store.otherStates("a").revision();

        assertTrue(store.claim(fence, "a", FIRST_STATE, seen).isPresent());
        assertEquals(Optional.empty(), store.claim(fence, "b", FIRST_STATE, seen));
    }

    @Test
    void addonThatCannotBeDecryptedIsListedAndHasNoInventory() {
        for (String key : List.of("spec", "state", "manifests")) {
            keys.commit(
                    Transaction.put(
                            Bytes.utf8("/registry/core/secrets:addons:" + key + ":a"),
                            Bytes.utf8("k8s:enc:aesgcm:v1:lost:x")));
        }

        assertEquals(Map.of("a", Spec.UNREADABLE), store.localSpecs());
        assertEquals(State.NONE, store.state("a", Consistency.LINEARIZABLE).value());
        assertThrows(ConfigException.class, () -> store.manifests("a"));
    }

    @Test
    void changesWaitForTheClusterVersionAndTheIngressForAPool() {
        var older =
                new ForwardingStore(keys) {
                    @Override
                    public ClusterVersion clusterVersion() {
                        return ClusterVersion.ENCRYPTION;
                    }
                };
        var change = Change.enable("ingress", Map.of("address", "192.0.2.7"));

        assertTrue(rejection(older, change).contains("trireme upgrade finish"));
        assertTrue(
                rejection(keys, change)
                        .contains("config set load-balancer-pool=192.0.2.7-192.0.2.7"));
    }

    @Test
    void hooksWaitUntilNoServerWouldIgnoreThem() {
        assertTrue(rejection(keys, chart()).contains("needs a newer build on old-server"));
    }

    @Test
    void hooksWaitForAServerWhoseReleaseIsUnknown() throws IOException {
        String hook =
                "apiVersion: v1\nkind: Pod\nmetadata: {name: a, annotations: {helm.sh/hook: pre-install}}";
        var files = ManifestFiles.read(new ByteArrayInputStream(hook.getBytes(UTF_8)));
        var chart = new Bundle.Chart(Bundle.unpack(files.pack("a")).manifests(), List.of(), "");
        var change = Change.add("a", "", new Bundle("a", List.of(), chart).pack(), false);

        assertTrue(
                rejection(keys, change, new ServerReleases(List.of(), List.of("down")))
                        .contains("the release of down is unknown"));
    }

    @Test
    void queueOfHooksIsFencedAndCountsOnlyForItsVersion() throws InterruptedException {
        Draft draft = install();
        assertTrue(store.submit("a", Revision.ZERO, Revision.ZERO, draft));
        Stored<HookQueue> queue = store.hooks("a", "1");
        Fence former = store.takeFence();
        Fence current = store.takeFence();

        assertEquals(List.of("pre-install", "post-install"), queue.value().events());
        assertEquals(HookQueue.NONE, store.hooks("a", "2").value());
        assertEquals(Optional.empty(), store.writeHooks(former, "a", queue));
        assertTrue(store.writeHooks(current, "a", queue).isPresent());
        assertFalse(store.submit("a", queue.revision(), queue.revision(), draft));
    }

    @Test
    void deleteHooksAreQueuedOnlyWhenAskedFor() throws InterruptedException {
        Draft added = install();
        var before = new Draft.Before(Optional.of(added.spec()), added.bundle(), added.hooks());

        assertEquals(
                List.of(),
                Draft.ofRemoval(Change.remove("a", false, false), before, "2").hooks().events());
        assertEquals(
                List.of("pre-delete", "post-delete"),
                Draft.ofRemoval(Change.remove("a", false, true), before, "2").hooks().events());
    }

    @Test
    void shortenedMessageKeepsItsReason() {
        String message =
                Finding.of("", Health.failed("x".repeat(5_000) + ": field is immutable")).message();

        assertEquals(1_000, message.length());
        assertTrue(message.endsWith(": field is immutable"));
    }

    private static Change chart() {
        return Change.add(
                "a",
                "",
                new Bundle("a", List.of(), new Bundle.Chart(List.of(), List.of(), "")).pack(),
                false);
    }

    private static Draft install() throws InterruptedException {
        return Draft.ofChart(
                chart(),
                Bundle.unpack(chart().manifests()),
                new Draft.Before(Optional.empty(), Optional.empty(), HookQueue.NONE),
                null,
                "1");
    }

    private static String rejection(Store keys, Change change) {
        return rejection(keys, change, new ServerReleases(List.of("old-server"), List.of()));
    }

    private static String rejection(Store keys, Change change, ServerReleases servers) {
        var addons = new Addons(keys, null, List::of, () -> null, Optional.empty(), () -> servers);
        return assertThrows(RejectedException.class, () -> addons.plan(change)).getMessage();
    }

    @Test
    void storedFormatStillOpens() throws IOException {
        for (String line : Files.readAllLines(Path.of("src/test/resources/formats/addons.txt"))) {
            String[] entry = line.split(" ", 2);
            keys.commit(Transaction.put(Bytes.utf8(entry[0]), Bytes.utf8(entry[1])));
        }
        var secret = new ObjectRef("", "Secret", "default", "a");
        var namespace = new ObjectRef("", "Namespace", "", "b");

        assertEquals(
                Map.of("web", new Spec("1", Action.ADD, "/web.yaml", "d", Map.of("k", "v"), true)),
                store.localSpecs());
        assertEquals(
                new State(
                        "1",
                        Phase.FAILED,
                        List.of(new Finding(Phase.FAILED, "web.yaml", 3, "secret default/a", "no")),
                        List.of(new Entry(secret, "v1", "e")),
                        List.of(namespace),
                        List.of(secret)),
                store.state("web", Consistency.LINEARIZABLE).value());
        assertEquals(
                ManifestText.parse(
                        "web.yaml", "{apiVersion: v1, kind: Secret, metadata: {name: a}}"),
                Bundle.unpack(store.manifests("web")).manifests());
    }
}
