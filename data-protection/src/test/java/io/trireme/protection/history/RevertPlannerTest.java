package io.trireme.protection.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.status.ApiStatusException;
import io.trireme.api.users.UserCertificates;
import io.trireme.apiserver.User;
import io.trireme.store.Revision;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

final class RevertPlannerTest {
    private static final String WEB = "apps/deployments/a/web";
    private static final String AUTOSCALER =
            "system:serviceaccount:kube-system:horizontal-pod-autoscaler";

    private final FakeHistory history = new FakeHistory();
    private final RevertPlanner planner =
            new RevertPlanner(
                    history, new Permissions(_ -> true, User.of("u"), history, name -> name));

    private void put(String user, String key, String yaml) {
        history.as(user);
        history.put(key, yaml);
    }

    private static List<String> summary(RevertPlan plan) {
        return plan.steps().stream()
                .map(step -> step.action() + " " + step.name() + " " + step.patch())
                .toList();
    }

    private RevertPlan ofAnn(long sinceSeconds) throws IOException {
        return planner.ofUser(
                Optional.empty(),
                new HistoryQuery(
                        "",
                        "",
                        "",
                        Instant.ofEpochSecond(sinceSeconds),
                        Instant.MAX,
                        "ann",
                        false,
                        false,
                        1));
    }

    @Test
    void lastChangeOfAUserIsUndoneAndTheClustersOwnAreKept() throws IOException {
        put("bob", WEB, "{spec: {image: v1, replicas: 1}}");
        put("ann", WEB, "{spec: {image: v2, replicas: 1, paused: true}}");
        put(AUTOSCALER, WEB, "{spec: {image: v2, replicas: 5, paused: true}}");
        put("", WEB, "{spec: {image: v2, replicas: 5, paused: true}, status: {ready: 5}}");

        var undo = List.of("PATCH web {\"spec\":{\"paused\":null,\"image\":\"v1\"}}");
        assertEquals(undo, summary(planner.ofObject(FakeHistory.id(WEB), Optional.empty())));
        assertEquals(undo, summary(ofAnn(1)));
    }

    @Test
    void clustersChangeBetweenTwoOfAUsersIsKept() throws IOException {
        put("bob", WEB, "{spec: {image: v1, replicas: 1}}");
        put("ann", WEB, "{metadata: {labels: {a: x}}, spec: {image: v2, replicas: 1}}");
        put(AUTOSCALER, WEB, "{metadata: {labels: {a: x, b: z}}, spec: {image: v2, replicas: 5}}");
        put("ann", WEB, "{metadata: {labels: {a: x, b: z}}, spec: {image: v3, replicas: 5}}");

        assertEquals(
                FakeHistory.tree("{spec: {image: v1}, metadata: {labels: {a: null}}}"),
                ofAnn(1).steps().getFirst().patch());
    }

    @Test
    void claimThatWasCreatedAgainEmptyIsNamed() throws IOException {
        ObjectId claim = FakeHistory.id("core/persistentvolumeclaims/a/data");
        history.put(claim, FakeHistory.tree("{apiVersion: v1, metadata: {uid: first}}"));
        history.as("ann");
        history.delete("core/persistentvolumeclaims/a/data");
        history.as(AUTOSCALER);
        history.put(claim, FakeHistory.tree("{apiVersion: v1, metadata: {uid: second}}"));

        assertEquals(List.of("LEAVE data {}"), summary(ofAnn(1)));
    }

    @Test
    void earlierObjectsOwnersAreNotRestored() throws IOException {
        ObjectId secret = FakeHistory.id("core/secrets/a/s");
        history.put(
                secret,
                FakeHistory.tree(
                        "{apiVersion: v1, metadata: {uid: first, ownerReferences: [{uid: gone}]}, type: a}"));
        history.delete("core/secrets/a/s");
        history.put(secret, FakeHistory.tree("{apiVersion: v1, metadata: {uid: second}, type: b}"));

        assertEquals(
                List.of("PATCH s {\"type\":\"a\"}"),
                summary(planner.ofObject(secret, Optional.of(new Revision(2)))));
    }

    @Test
    void creationInsideADeletedNamespaceIsUndoneAfterTheUndelete() throws IOException {
        put("bob", "core/namespaces/a", "{}");
        put("ann", "core/configmaps/a/planted", "{}");
        put("ann", "core/configmaps/kube-system/" + UserCertificates.configMapName("cy"), "{}");
        put("ann", "core/namespaces/a", "{metadata: {deletionTimestamp: now}}");
        history.as(AUTOSCALER);
        history.delete("core/configmaps/a/planted");
        history.delete("core/namespaces/a");

        assertEquals(List.of("UNDELETE a {}", "DELETE planted {}"), summary(ofAnn(1)));
    }

    @Test
    void changeInAnotherNamespaceDoesNotOpenAnEarlierTenantsHistory() throws IOException {
        put("bob", "core/namespaces/b", "{}");
        put("bob", "core/secrets/a/s", "{data: {k: b2xk}}");
        put("ann", "core/secrets/b/x", "{}");
        put("ann", "core/secrets/a/s", "{data: {k: bmV3}}");
        history.delete("core/secrets/a/s");
        put("bob", "core/namespaces/a", "{}");
        put("ann", "core/secrets/a/s", "{data: {k: b3du}}");
        var tenant =
                new RevertPlanner(
                        history,
                        new Permissions(
                                request -> !request.namespace().isEmpty(),
                                User.of("u"),
                                history,
                                name -> name));

        RevertPlan plan =
                tenant.ofUser(
                        Optional.empty(),
                        new HistoryQuery(
                                "", "", "", Instant.EPOCH, Instant.MAX, "ann", false, false, 1));

        assertEquals(List.of("DELETE s {}", "DELETE x {}"), summary(plan));
    }

    @Test
    void chosenRevisionIsRestoredWhole() throws IOException {
        put("bob", WEB, "{spec: {image: v1, replicas: 1}}");
        put("ann", WEB, "{spec: {image: v2, replicas: 1}}");
        put(AUTOSCALER, WEB, "{spec: {image: v2, replicas: 5}}");

        assertEquals(
                List.of("PATCH web {\"spec\":{\"image\":\"v1\",\"replicas\":1}}"),
                summary(planner.ofObject(FakeHistory.id(WEB), Optional.of(new Revision(2)))));
        assertEquals(
                404,
                assertThrows(
                                ApiStatusException.class,
                                () ->
                                        planner.ofObject(
                                                FakeHistory.id(WEB), Optional.of(new Revision(99))))
                        .status()
                        .code());
    }

    @Test
    void usersChangesSinceATimeAreUndoneNewestFirst() throws IOException {
        put("ann", "core/configmaps/a/edited", "{data: {k: '1'}}");
        put("bob", "core/configmaps/a/deleted", "{data: {k: '1'}}");
        put("ann", "core/configmaps/a/edited", "{data: {k: '2'}}");
        put("ann", "core/configmaps/a/edited", "{data: {k: '3'}}");
        put("ann", "core/configmaps/a/deleted", "{data: {k: '2'}}");
        history.delete("core/configmaps/a/deleted");
        put("ann", "core/configmaps/a/created", "{}");
        put("ann", "core/persistentvolumeclaims/a/claim", "{}");
        put("ann", "core/configmaps/a/fleeting", "{}");
        history.delete("core/configmaps/a/fleeting");

        assertEquals(
                List.of(
                        "DELETE_WITH_DATA claim {}",
                        "DELETE created {}",
                        "UNDELETE deleted {\"data\":{\"k\":\"1\"}}",
                        "PATCH edited {\"data\":{\"k\":\"1\"}}"),
                summary(ofAnn(4)));
    }

    @Test
    void objectThatSomebodyElseHasChangedIsLeftUnlessThatUndidTheChange() throws IOException {
        put("bob", WEB, "{spec: {image: v1}}");
        put("ann", WEB, "{spec: {image: v2}}");
        put("bob", WEB, "{spec: {image: v3}}");

        assertEquals(List.of("LEAVE web {}"), summary(ofAnn(1)));
        assertEquals(
                "bob has changed it since, at revision 4", ofAnn(1).steps().getFirst().detail());
        put("bob", WEB, "{spec: {image: v1}}");
        assertEquals(List.of(), summary(ofAnn(1)));
    }

    @Test
    void objectThatAUserHasReplacedGetsItsOldFieldsBack() throws IOException {
        put("bob", WEB, "{spec: {image: v1}}");
        history.as("ann");
        history.delete(WEB);
        put("ann", WEB, "{spec: {image: v2}}");

        assertEquals(List.of("PATCH web {\"spec\":{\"image\":\"v1\"}}"), summary(ofAnn(1)));
    }

    @Test
    void deletedPodOfAControllerIsNotBroughtBack() throws IOException {
        put(AUTOSCALER, "core/pods/a/p", "{metadata: {ownerReferences: [{controller: true}]}}");
        history.as("ann");
        history.delete("core/pods/a/p");

        assertEquals(List.of(), summary(ofAnn(1)));
    }

    @Test
    void diffOfASecretHidesItsValues() throws IOException {
        put("bob", "core/secrets/a/s", "{data: {k: b2xk}}");
        put("ann", "core/secrets/a/s", "{data: {k: bmV3}}");

        String diff = ofAnn(1).steps().getFirst().detail();

        assertTrue(
                diff.contains("+  k: (hidden, after)")
                        && !diff.contains("b2xk")
                        && !diff.contains("bmV3"),
                diff);
    }

    @Test
    void rightInANamespaceDoesNotReachAnEarlierOneOfItsName() throws IOException {
        put("bob", "core/secrets/a/s", "{data: {k: b2xk}}");
        put("ann", "core/secrets/a/s", "{data: {k: bmV3}}");
        history.delete("core/secrets/a/s");
        put("bob", "core/namespaces/a", "{}");
        var tenant =
                new RevertPlanner(
                        history,
                        new Permissions(
                                request -> request.namespace().equals("a"),
                                User.of("u"),
                                history,
                                name -> name));
        ObjectId secret = FakeHistory.id("core/secrets/a/s");

        assertThrows(ApiStatusException.class, () -> tenant.ofObject(secret, Optional.empty()));
        assertThrows(
                ApiStatusException.class,
                () -> tenant.ofObject(secret, Optional.of(new Revision(2))));
        assertEquals(
                List.of(),
                summary(
                        tenant.ofUser(
                                Optional.empty(),
                                new HistoryQuery(
                                        "",
                                        "a",
                                        "",
                                        Instant.EPOCH,
                                        Instant.MAX,
                                        "ann",
                                        false,
                                        false,
                                        1))));
    }
}
