package io.trireme.controllers.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.trireme.client.ApiClient;
import io.trireme.client.DeleteOptions;
import io.trireme.client.Fence;
import io.trireme.client.ObjectKey;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.testing.FakeApiServer;

import org.junit.jupiter.api.Test;

import java.time.InstantSource;
import java.util.Optional;

/** A leader takes over with caches that are behind its predecessor's last writes. */
final class EarlierTermsTest {
    private static final ObjectKey WEB = new ObjectKey("shop", "web");

    private final FakeApiServer server = new FakeApiServer(InstantSource.system());
    private final ApiClient client = new ApiClient(server);
    private final LaggingInformer<ReplicaSet> sets = new LaggingInformer<>();
    private final LaggingInformer<Pod> pods = new LaggingInformer<>();
    private final OwnerWrites<ReplicaSet, Pod> writes = new OwnerWrites<>(pods, sets);
    private final ReplicaSet web =
            server.add(
                    new ReplicaSetBuilder()
                            .withNewMetadata()
                            .withNamespace("shop")
                            .withName("web")
                            .endMetadata()
                            .withNewSpec()
                            .withNewSelector()
                            .addToMatchLabels("app", "web")
                            .endSelector()
                            .endSpec()
                            .build());

    private Pod pod(String name) {
        return server.add(
                new PodBuilder()
                        .withNewMetadata()
                        .withNamespace("shop")
                        .withName(name)
                        .addToLabels("app", "web")
                        .endMetadata()
                        .withNewSpec()
                        .endSpec()
                        .build());
    }

    private void look() {
        sets.happened(server.stored(ReplicaSet.class), server.revision());
        pods.happened(server.stored(Pod.class), server.revision());
    }

    private EarlierTerms<ReplicaSet> takeOver() {
        var fence = new Fence("kube-system", "test", Long.toString(server.revision() + 1));
        var term =
                new LeaderTerm(client.withFence(fence), EventRecorder.NONE, InstantSource.system());
        return new EarlierTerms<>(term, ReplicaSet.class, sets, pods, writes);
    }

    private boolean shown(EarlierTerms<ReplicaSet> earlier) throws InterruptedException {
        return earlier.caughtUp() || earlier.shown(web, web.getSpec().getSelector(), pods.list());
    }

    @Test
    void podThatTheCacheDoesNotShowYetIsWaitedFor() throws InterruptedException {
        look();
        Pod _ = pod("web-1");
        look();
        var earlier = takeOver();

        assertFalse(shown(earlier));
        assertEquals(Optional.empty(), writes.findSettled(WEB));

        pods.catchUp();
        assertEquals(Optional.of(web), writes.findSettled(WEB));
        assertTrue(shown(earlier));
    }

    @Test
    void podThatTheCacheStillShowsIsWaitedForToGo() throws InterruptedException {
        Pod _ = pod("web-1");
        Pod second = pod("web-2");
        look();
        client.resource(Pod.class)
                .delete(
                        "shop",
                        second.getMetadata().getName(),
                        DeleteOptions.DEFAULT.withGracePeriodSeconds(0));
        look();
        var earlier = takeOver();

        assertFalse(shown(earlier));
        assertEquals(Optional.empty(), writes.findSettled(WEB));

        pods.catchUp();
        assertEquals(Optional.of(web), writes.findSettled(WEB));
        assertTrue(shown(earlier));
    }

    /** As soon as a cache shows anything of the new term, it shows all of the terms before. */
    @Test
    void nothingIsReadPastCachesThatHaveReachedTheTerm() throws InterruptedException {
        var earlier = takeOver();
        Pod _ = pod("of-the-new-term");
        look();
        int calls = server.calls().size();

        assertTrue(shown(earlier));
        assertEquals(calls, server.calls().size());
    }

    @Test
    void podsThatWereReadBeforeTheCachesCaughtUpAreNotTrusted() throws InterruptedException {
        look();
        Pod _ = pod("web-1");
        var earlier = takeOver();
        assertFalse(earlier.caughtUp());
        var stale = pods.list();
        server.add(
                new ReplicaSetBuilder()
                        .withNewMetadata()
                        .withNamespace("shop")
                        .withName("other")
                        .endMetadata()
                        .build());
        Pod _ = pod("of-the-new-term");
        look();
        sets.catchUp();
        pods.catchUp();

        assertTrue(earlier.caughtUp());
        assertFalse(earlier.shown(web, web.getSpec().getSelector(), stale));
    }
}
