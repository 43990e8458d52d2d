package io.trireme.api.kinds.catalog;

import static io.trireme.api.kinds.catalog.GoldenRules.object;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.status.FieldError;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.util.List;

/**
 * What is wrong with writes of pods. A golden case is comments and a line with a spec, to which
 * name and containers are added where absent, and which may hold the pod's annotations; or with
 * what it was and what it becomes, {@code {…} => {…}}; or, for writes of the status, {@code {spec}
 * status {…} => {…}}.
 */
class PodRulesTest {
    private static final KindRules POD = BuiltInKinds.rules(new GroupVersionKind("", "v1", "Pod"));

    private static ObjectNode pod(String spec) {
        var pod = object("{'metadata': {'name': 'p', 'labels': {'app': 'a'}}}");
        var written = object(spec);
        if (written.remove("annotations") instanceof ObjectNode annotations) {
            pod.withObject("metadata").set("annotations", annotations);
        }
        pod.set("spec", written);
        if (!pod.get("spec").has("containers")) {
            pod.withObject("spec").putArray("containers").addObject();
        }
        for (var container : Fields.objects(pod, "spec", "containers")) {
            Fields.putIfAbsent(container, "name", "c");
            Fields.putIfAbsent(container, "image", "i");
        }
        POD.applyDefaults(pod);
        POD.prepareForCreate(pod);
        return pod;
    }

    private static List<FieldError> wrong(String line) {
        String[] specAndStatus = line.split(" status ", 2);
        if (specAndStatus.length == 2) {
            return wrongStatus(pod(specAndStatus[0]), specAndStatus[1].split(" => ", 2));
        }
        String[] change = line.split(" => ", 2);
        var pod = pod(change[0]);
        if (change.length == 1) {
            return POD.validateCreate(pod);
        }
        var changed = pod(change[1]);
        POD.prepareForUpdate(changed, pod);
        return POD.validateUpdate(changed, pod);
    }

    private static List<FieldError> wrongStatus(ObjectNode pod, String[] change) {
        pod.withObject("status").setAll(object(change[0]));
        var changed = pod.deepCopy();
        changed.set("status", object(change[1]));
        POD.prepareForStatusUpdate(changed, pod);
        return POD.validateStatusUpdate(changed, pod);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"pods.txt", "pod-containers.txt", "pod-volumes.txt", "pod-confinement.txt"})
    void outcomesAreAsWritten(String file) throws IOException {
        GoldenRules.check(file, PodRulesTest::wrong);
    }

    @Test
    void negativeGracePeriodBecomesOneOnUpdate() {
        var stored = pod("{'terminationGracePeriodSeconds': -1}");
        var changed = stored.deepCopy();
        changed.withObject("spec").put("terminationGracePeriodSeconds", -1);

        POD.applyDefaults(changed);

        assertEquals(1, Fields.number(changed, "spec", "terminationGracePeriodSeconds"));
        assertEquals(List.of(), POD.validateUpdate(changed, stored));
    }
}
