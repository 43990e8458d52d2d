package io.trireme.protection.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.User;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

final class HistoryReaderTest {
    private static final String SECRET = "core/secrets/a/s";

    private final FakeHistory history = new FakeHistory();
    private final HistoryReader reader =
            new HistoryReader(
                    history, new Permissions(_ -> true, User.of("u"), history, name -> name));

    private ObjectHistory versions(long sinceSeconds, int limit) throws IOException {
        return reader.versions(
                FakeHistory.id(SECRET),
                new HistoryQuery(
                        "", "", "", Instant.ofEpochSecond(sinceSeconds), false, false, limit),
                false);
    }

    @Test
    void firstVersionShownIsComparedWithTheOneBeforeIt() throws IOException {
        for (String type : List.of("a", "b", "c")) {
            history.put(SECRET, "{type: " + type + "}");
        }

        for (ObjectHistory one : List.of(versions(0, 1), versions(4, 50))) {
            assertEquals(1, one.versions().size());
            assertTrue(one.versions().getFirst().diff().endsWith("-type: b\n+type: c\n"));
        }
        assertEquals(2, versions(0, 1).omitted());
    }

    @Test
    void statusChangesAreLeftOutBeforeTheLimitAppliesUnlessAllAreAskedFor() throws IOException {
        String key = "apps/deployments/a/web";
        String object = "{metadata: {generation: %d%s}, spec: {replicas: %d}, status: {ready: %d}}";
        String revision = ", annotations: {deployment.kubernetes.io/revision: '1'}";
        history.put(key, object.formatted(1, "", 1, 0));
        history.put(key, object.formatted(2, revision, 1, 0));
        history.put(key, object.formatted(2, revision, 1, 1));
        history.put(key, object.formatted(3, revision, 9, 1));
        for (int ready = 2; ready <= 9; ready++) {
            history.put(key, object.formatted(3, revision, 9, ready));
        }

        ObjectHistory declared =
                reader.versions(
                        FakeHistory.id(key),
                        new HistoryQuery("", "", "", Instant.EPOCH, false, false, 2),
                        false);
        ObjectHistory all =
                reader.versions(
                        FakeHistory.id(key),
                        new HistoryQuery("", "", "", Instant.EPOCH, false, true, 2),
                        false);

        assertEquals(
                """
                Changes since 1970-01-01T00:00:01Z, when the archive begins.
                Changes of only system-maintained fields left out: 10. Pass --all to see them.

                1970-01-01T00:00:02Z  revision 2  created
                  @@ -0,0 +1,6 @@
                  +apiVersion: v1
                  +metadata:
                  +  name: web
                  +  uid: web
                  +spec:
                  +  replicas: 1

                1970-01-01T00:00:05Z  revision 5  changed
                  @@ -3,4 +3,4 @@
                     name: web
                     uid: web
                   spec:
                  -  replicas: 1
                  +  replicas: 9
                """,
                HistoryText.of(declared, Instant.EPOCH, ZoneOffset.UTC));
        assertEquals(10, all.omitted());
        assertTrue(all.versions().getLast().diff().endsWith("-  ready: 8\n+  ready: 9\n"));
    }

    @Test
    void statusIsShownIfItIsWrittenWithTheObjectItself() throws IOException {
        String object =
                "{metadata: {managedFields: [{%sfieldsV1: {'f:status': {}}}]}, status: {words: %d}}";
        history.put(SECRET, object.formatted("", 1));
        history.put(SECRET, object.formatted("", 2));
        assertTrue(versions(0, 1).versions().getFirst().diff().endsWith("+  words: 2\n"));

        history.put(SECRET, object.formatted("subresource: status, ", 3));
        history.put(SECRET, object.formatted("subresource: status, ", 4));
        assertEquals(1, versions(0, 1).statusOnly());
    }

    @Test
    void changeOfTheManagersAloneIsLeftOutEvenAsTheFirstInThePeriod() throws IOException {
        history.put(SECRET, "{metadata: {managedFields: [{manager: a}]}}");
        history.put(SECRET, "{metadata: {managedFields: [{manager: b}]}}");

        assertEquals(List.of(), versions(3, 50).versions());
        assertEquals(1, versions(3, 50).statusOnly());
    }

    @Test
    void copiesOfASecretInAnnotationsAreHiddenToo() throws IOException {
        history.put(
                SECRET,
                """
                metadata: {annotations: {note: plain, objectset.rio.cattle.io/applied: H4sIsesame, kubectl.kubernetes.io/last-applied-configuration: '{"stringData":{"k":"sesame"}}'}}
                data: {k: c2VzYW1l}
                """);
        history.delete(SECRET);

        String text = HistoryText.of(versions(0, 50), Instant.EPOCH, ZoneOffset.UTC);

        assertFalse(text.contains("sesame") || text.contains("c2VzYW1l"), text);
        assertTrue(text.contains("note: plain"), text);
    }

    @Test
    void writerIsTheManagerOfTheChangedFieldEvenWithinOneSecond() {
        String object =
                """
                metadata:
                  managedFields:
                  - {manager: one, time: t, fieldsV1: {'f:items': {'k:{"name":"a"}': {'f:v': {}}}}}
                  - {manager: two, time: t, fieldsV1: {'f:items': {'k:{"name":"b"}': {'f:v': {}}}}}
                items: [{name: a, v: %d}, {name: b, v: %d}]
                unowned: %d
                """;
        JsonNode before = FakeHistory.tree(object.formatted(0, 0, 0));

        assertEquals(
                "one", FieldManagers.writer(before, FakeHistory.tree(object.formatted(1, 0, 0))));
        assertEquals(
                "two", FieldManagers.writer(before, FakeHistory.tree(object.formatted(0, 1, 0))));
        assertEquals("", FieldManagers.writer(before, FakeHistory.tree(object.formatted(0, 0, 1))));
    }

    @Test
    void smallChangeOfALongObjectHasASmallDiff() {
        var before = JsonNodeFactory.instance.objectNode();
        IntStream.range(0, 5000).forEach(i -> before.put("k" + i, i));

        String diff = ObjectDiff.of(before, before.deepCopy().put("k3000", -1), false);

        assertTrue(diff.contains("-k3000: 3000\n+k3000: -1\n") && diff.length() < 300, diff);
    }

    @Test
    void listHasTheLastChangeOfTheNewestObjectsAndNoControlCharacters() throws IOException {
        for (String key :
                List.of(
                        "core/pods/a/old",
                        SECRET,
                        "core/pods/a/p\033",
                        "core/events/a/e",
                        "core/pods/b/q")) {
            history.put(key, "{}");
        }
        history.delete(SECRET);

        ChangeList list =
                reader.list(
                        Optional.empty(),
                        new HistoryQuery("", "a", "", Instant.EPOCH, false, false, 2));

        assertEquals(
                """
                Changes since 1970-01-01T00:00:01Z, when the archive begins.
                Only the newest are shown. Raise --limit, or name a kind or namespace.

                TIME                  REVISION  CHANGE   KIND     NAMESPACE  NAME  USER
                1970-01-01T00:00:04Z  4         created  pods     a          p?    -
                1970-01-01T00:00:07Z  7         deleted  secrets  a          s     -
                """,
                HistoryText.of(list, Instant.EPOCH, ZoneOffset.UTC));
    }

    @Test
    void namespacesOfChecksAreListedOnlyByName() throws IOException {
        String check = "trireme-check-0123abcd";
        history.put("core/namespaces/" + check, "{}");
        history.put("core/pods/" + check + "/probe", "{}");
        history.put("core/pods/trireme-check-mine/web", "{}");

        assertEquals(List.of("web"), listedNames(""));
        assertEquals(List.of(check, "probe"), listedNames(check));
    }

    private List<String> listedNames(String namespace) throws IOException {
        var query = new HistoryQuery("", namespace, "", Instant.EPOCH, false, false, 10);
        return reader.list(Optional.empty(), query).items().stream()
                .map(ChangeList.Item::name)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 490})
    void objectWhoseTextIsHugeIsNotCompared(int levels) throws IOException {
        String spec =
                "{\"a\":".repeat(levels) + "[0" + ",0".repeat(770_000) + "]" + "}".repeat(levels);
        history.put(FakeHistory.id(SECRET), Json.parse(spec.getBytes(UTF_8)));

        assertEquals(
                "@@ this version has too many lines or levels to be compared @@\n",
                versions(0, 50).versions().getFirst().diff());
    }

    @Test
    @Timeout(60)
    void writerOfOneItemInALongListIsFoundInLinearTime() {
        var before = JsonNodeFactory.instance.objectNode();
        var fields =
                before.withArray("/metadata/managedFields")
                        .addObject()
                        .put("manager", "one")
                        .withObject("/fieldsV1/f:items");
        int count = 100_000;
        for (int i = 0; i < count; i++) {
            before.withArray("/items").addObject().put("kind", "same").put("n", i);
            fields.putObject("k:{\"kind\":\"same\",\"n\":" + i + "}");
        }
        var after = before.deepCopy();
        after.withObject("/items/" + (count - 1)).put("changed", true);

        assertEquals("one", FieldManagers.writer(before, after));
    }

    @Test
    void archiveThatEndsBeforeANamespaceWasReplacedShowsItsSuccessorNothing() throws IOException {
        history.put("core/namespaces/a", "{}");
        history.put(SECRET, "{type: earlier}");
        var tenant =
                new HistoryReader(
                        history,
                        new Permissions(
                                one -> one.namespace().equals("a"),
                                User.of("u"),
                                history,
                                _ -> "successor"));
        var query = new HistoryQuery("", "a", "", Instant.EPOCH, false, false, 50);

        assertEquals(List.of(), tenant.versions(FakeHistory.id(SECRET), query, true).versions());
        assertEquals(List.of(), tenant.list(Optional.empty(), query).items());
    }

    @Test
    void rightInANamespaceDoesNotReachAnEarlierOneOfThatName() throws IOException {
        history.put("core/namespaces/a", "{}");
        history.put(SECRET, "{type: earlier}");
        history.put("core/secrets/a/gone", "{}");
        history.delete(SECRET);
        history.delete("core/secrets/a/gone");
        history.delete("core/namespaces/a");
        history.put("core/namespaces/a", "{}");
        history.put(SECRET, "{type: own}");
        // The verb history is granted everywhere, but get and list only in the namespace.
        var tenant =
                new HistoryReader(
                        history,
                        new Permissions(
                                one -> one.namespace().equals("a") || one.verb().equals("history"),
                                User.of("u"),
                                history,
                                name -> name));
        var query = new HistoryQuery("", "a", "", Instant.EPOCH, false, false, 50);

        ObjectHistory own = tenant.versions(FakeHistory.id(SECRET), query, true);

        assertEquals(1, own.versions().size());
        assertFalse(own.versions().getFirst().diff().contains("earlier"));
        assertThrows(
                ApiStatusException.class,
                () -> tenant.versions(FakeHistory.id("core/secrets/a/gone"), query, true));
        assertEquals(
                List.of("s"),
                tenant.list(Optional.empty(), query).items().stream()
                        .map(ChangeList.Item::name)
                        .toList());
        assertEquals(3, versions(0, 50).versions().size());
    }
}
