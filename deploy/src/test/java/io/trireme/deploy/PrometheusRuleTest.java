package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

final class PrometheusRuleTest {
    @Test
    void ruleForTheOperatorHasExactlyTheGroupsOfTheAlertFiles() throws Exception {
        var groups = new ArrayList<Object>();
        for (String file : List.of("prometheus-alerts.yaml", "prometheus-node-alerts.yaml")) {
            Map<String, List<Object>> rules =
                    new Yaml().load(Files.readString(Path.of("three-nodes", file)));
            groups.addAll(rules.get("groups"));
        }

        Process script = new ProcessBuilder("packaging/prometheus-rule.sh").start();
        Map<String, Object> rule = new Yaml().load(script.getInputStream());

        assertEquals(0, script.waitFor());
        assertEquals("PrometheusRule", rule.get("kind"));
        assertEquals(Map.of("groups", groups), rule.get("spec"));
    }
}
