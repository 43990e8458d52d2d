package io.trireme.apiserver.registry.object;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class TreesTest {
    @Test
    void managersThatOnlyTheirTimesReorderedAreNoChange() {
        assertTrue(Trees.sameButTimes(managedBy("a", "b"), managedBy("b", "a")));
        assertFalse(Trees.sameButTimes(managedBy("a", "b"), managedBy("a", "c")));
    }

    private static ObjectNode managedBy(String earlier, String later) {
        var object = JsonNodeFactory.instance.objectNode();
        var entries = object.withArray("/metadata/managedFields");
        entries.addObject().put("manager", earlier).put("time", "2020-01-01T00:00:00Z");
        entries.addObject().put("manager", later).put("time", "2020-01-01T00:00:01Z");
        return object;
    }
}
