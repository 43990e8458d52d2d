package io.trireme.operations.addons;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.client.Fence;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.operations.addons.AddonStatus.Finding;
import io.trireme.operations.addons.AddonStatus.Phase;
import io.trireme.operations.addons.AddonStore.Entry;
import io.trireme.operations.addons.AddonStore.Spec;
import io.trireme.operations.addons.AddonStore.State;
import io.trireme.operations.addons.AddonStore.Stored;
import io.trireme.operations.addons.Change.Action;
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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

final class AddonStoreTest {
    private static final Stored<State> FIRST_STATE = new Stored<>(State.NONE, Revision.ZERO);
    private static final Spec SPEC = new Spec("1", Action.ADD, "a.yaml", "", Map.of(), false);

    private final Store keys = new InMemoryStore();
    private final AddonStore store = new AddonStore(keys);

    @Test
    void formerLeaderCannotWriteOrErase() {
        assertTrue(store.submit("a", Revision.ZERO, SPEC, ""));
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
    void ingressNeedsAPool() {
        var change = Change.enable("ingress", Map.of("address", "192.0.2.7"));

        assertTrue(
                rejection(keys, change)
                        .contains("config set load-balancer-pool=192.0.2.7-192.0.2.7"));
    }

    @Test
    void chartThatAnOlderCommandHasRenderedIsRejected() {
        var chart = Optional.of(new Bundle.Chart(List.of(), ""));
        String packed = new Bundle("a", List.of(), List.of(), List.of(), chart).pack();

        assertTrue(
                rejection(keys, Change.add("a", "chart a 1", packed, false))
                        .contains("as new as the servers"));
    }

    @Test
    void releaseReplacesManifestsOnlyOnceNoLeaderWouldPruneTheirObjects() throws IOException {
        assertTrue(store.submit("a", Revision.ZERO, SPEC, ""));
        String packed = new Bundle("a", List.of()).pack();
        var release = Change.add("a", "", packed, false).with(Change.HELM_NAMESPACE, "a");
        var addons = addons(at(new ClusterVersion(3)));
        var submission = new Change.Submission(release, "1", UUID.randomUUID().toString());

        assertThrows(RejectedException.class, () -> addons.submit(submission, "admin"));
        assertEquals(Map.of("a", SPEC), store.localSpecs());
        assertTrue(rejection(at(new ClusterVersion(3)), release).contains("upgrade finish"));

        addons(at(ClusterVersion.HELM_HANDOVER)).submit(submission, "admin");
        assertTrue(store.localSpecs().get("a").isRelease());
    }

    @Test
    void statusNamesAFailureAsSoonAsItIsRecorded() {
        assertTrue(store.submit("a", Revision.ZERO, SPEC, ""));
        var addons = addons(keys);
        assertEquals(List.of(), addons.problems(null));
        var failed = new State("1", Phase.FAILED, List.of(), List.of(), List.of(), List.of());

        assertTrue(
                store.writeState(store.takeFence(), "a", new Stored<>(failed, Revision.ZERO))
                        .isPresent());

        assertEquals("the add-on a has failed", addons.problems(null).getFirst().message());
    }

    @Test
    void remarkOnAHealthyDefinitionDoesNotHoldUpHelm() {
        var remark = Finding.of("crd", new Health(Phase.HEALTHY, "it differs from its manifest"));
        var findings = List.of(Finding.of("", Health.waiting(Finding.AWAITS_HELM)), remark);

        assertTrue(
                new AddonStatus("a", "", "1", Phase.PROGRESSING, 1, findings, List.of(), Map.of())
                        .awaitsHelm());
    }

    @Test
    void shortenedMessageKeepsItsReason() {
        String message =
                Finding.of("", Health.failed("x".repeat(5_000) + ": field is immutable")).message();

        assertEquals(1_000, message.length());
        assertTrue(message.endsWith(": field is immutable"));
    }

    private static String rejection(Store keys, Change change) {
        return assertThrows(RejectedException.class, () -> addons(keys).plan(change)).getMessage();
    }

    private static Addons addons(Store keys) {
        return new Addons(keys, null, List::of, () -> null, Optional.empty());
    }

    private Store at(ClusterVersion version) {
        return new ForwardingStore(keys) {
            @Override
            public ClusterVersion clusterVersion() {
                return version;
            }
        };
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
