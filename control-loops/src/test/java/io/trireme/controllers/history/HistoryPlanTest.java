package io.trireme.controllers.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.ControllerRevisionBuilder;
import io.trireme.client.json.ObjectCodec;
import io.trireme.controllers.history.HistoryPlan.Place;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Set;

class HistoryPlanTest {
    private final ControllerRevision first = revision(1, "img:1");
    private final ControllerRevision second = revision(2, "img:2");
    private final ControllerRevision third = revision(3, "img:3");

    @Test
    void newTemplateGetsTheNextNumber() {
        assertEquals(new Place.Missing(1), HistoryPlan.place(List.of(), template("img:1")));
        assertEquals(
                new Place.Missing(3), HistoryPlan.place(List.of(first, second), template("img:3")));
    }

    @Test
    void presentTemplateIsFoundHoweverItWasWritten() {
        ControllerRevision stored =
                ObjectCodec.read(ObjectCodec.write(second), ControllerRevision.class);
        assertEquals(
                new Place.Newest(stored),
                HistoryPlan.place(List.of(first, stored), template("img:2")));
    }

    @Test
    void rollbackBringsAnEarlierRevisionToTheFront() {
        assertEquals(
                new Place.Earlier(first, 4),
                HistoryPlan.place(List.of(first, second, third), template("img:1")));
    }

    @Test
    void oldestUnusedRevisionsGoBeyondTheLimit() {
        var all = List.of(first, second, third);
        assertEquals(List.of(first, second), HistoryPlan.surplus(all, _ -> false, 1, false));
        assertEquals(List.of(second), HistoryPlan.surplus(all, Set.of(first)::contains, 1, false));
        assertEquals(List.of(), HistoryPlan.surplus(all, _ -> false, null, false));
        assertEquals(List.of(), HistoryPlan.surplus(all, _ -> false, -1, false));
    }

    @Test
    void usedRevisionsMayCountTowardsTheLimit() {
        var all = List.of(first, second, third);
        assertEquals(List.of(second), HistoryPlan.surplus(all, Set.of(first)::contains, 2, true));
        assertEquals(
                List.of(third), HistoryPlan.surplus(all, Set.of(first, second)::contains, 1, true));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a name without collisions tells of none, 0, 0, 0",
        "collisions that the status missed are read from the name, 2, 0, 2",
        "the count never goes down, 1, 3, 3"
    })
    void collisionsAreCounted(String name, int inName, int inStatus, int expected) {
        first.getMetadata().setName("db-" + HistoryPlan.hash(template("img:1"), inName));

        assertEquals(expected, HistoryPlan.collisions(first, template("img:1"), inStatus), name);
    }

    @Test
    void dataPutsTheTemplateBack() {
        assertEquals(
                """
                {"spec":{"template":{"$patch":"replace","metadata":{"labels":{"app":"db"}},\
                "spec":{"containers":[{"image":"img:1","name":"c"}]}}}}\
                """,
                new String(ObjectCodec.write(first.getData()), UTF_8));
        assertEquals(template("img:1"), TemplateData.template(first));
    }

    private static ControllerRevision revision(long number, String image) {
        return new ControllerRevisionBuilder()
                .withNewMetadata()
                .withName("db-" + number)
                .endMetadata()
                .withData(TemplateData.of(template(image)))
                .withRevision(number)
                .build();
    }

    private static PodTemplateSpec template(String image) {
        return new PodTemplateSpecBuilder()
                .withNewMetadata()
                .addToLabels("app", "db")
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("c")
                .withImage(image)
                .endContainer()
                .endSpec()
                .build();
    }
}
