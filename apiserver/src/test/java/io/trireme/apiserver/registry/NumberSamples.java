package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.registry.FuzzSamples.Request;
import io.trireme.apiserver.registry.FuzzSamples.Sample;

import java.util.List;
import java.util.stream.Stream;

/** The places where a request may hold a number. Nothing is stored: all are dry runs. */
final class NumberSamples {
    static final String JSON = "application/json";
    static final String YAML = "application/yaml";
    static final String JSON_PATCH = "application/json-patch+json";
    static final String MERGE = "application/merge-patch+json";
    static final String STRATEGIC = "application/strategic-merge-patch+json";
    static final String APPLY = "application/apply-patch+yaml";

    private static final String DEFINITIONS =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final String GAUGES = "/apis/numbers.example.com/v1/gauges";
    private static final String PODS = "/api/v1/namespaces/default/pods";
    private static final String SERVICES = "/api/v1/namespaces/default/services";

    private static final String DEFINITION =
            """
            {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
             "metadata": {"name": "%1$ss.numbers.example.com"},
             "spec": {"group": "numbers.example.com", "scope": "Cluster",
              "names": {"plural": "%1$ss", "kind": "%2$s"},
              "versions": [{"name": "v1", "served": true, "storage": true,
               "additionalPrinterColumns": [{"name": "L", "type": "string",
                "jsonPath": ".spec.l[?(@.k==%4$s)].k"}],
               "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": {
                "type": "object", "x-kubernetes-preserve-unknown-fields": true, "properties": {
                 "n": {"type": "number", "maximum": %3$s, "multipleOf": 0.5},
                 "i": {"type": "integer", "x-kubernetes-validations": [{"rule": "self + 1 != 0"}]},
                 "set": {"type": "array", "items": {"type": "number"}, "x-kubernetes-list-type": "set"}
                }}}}}}]}}
            """;

    private static final String GAUGE =
            """
            {"apiVersion": "numbers.example.com/v1", "kind": "Gauge", "metadata": {"name": "%s"},
             "spec": {"n": NUMBER, "i": NUMBER, "set": [NUMBER, 2], "any": NUMBER}}
            """;

    private static final String SERVICE =
            """
            {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "%s"},
             "spec": {"ports": [{"port": NUMBER}]}}
            """;

    private NumberSamples() {}

    /** A request with {@code NUMBER} in its body. */
    record Place(String name, String method, String target, String type, String body) {
        Request with(String number) {
            return new Request(
                    method,
                    target + "?dryRun=All&fieldManager=numbers",
                    HttpHeaders.of("Content-Type", type),
                    body.replace("NUMBER", number).getBytes(UTF_8));
        }

        @Override
        public String toString() {
            return name + " as " + type;
        }
    }

    /** Makes the objects that are patched. */
    static void install(TestRegistry registry) throws InterruptedException {
        create(registry, DEFINITIONS, DEFINITION.formatted("gauge", "Gauge", "1e300", "1"));
        create(
                registry,
                "/api/v1/namespaces/default/serviceaccounts",
                "{\"metadata\": {\"name\": \"default\"}}");
        registry.catchUp();
        create(registry, GAUGES, GAUGE.formatted("old"));
        create(registry, SERVICES, SERVICE.formatted("old"));
    }

    private static void create(TestRegistry registry, String target, String body)
            throws InterruptedException {
        var answer = registry.call("POST", target, body.replace("NUMBER", "1"));
        assertEquals(201, answer.status(), answer::body);
    }

    /** Where the number is a value of the body itself. */
    static List<Place> values() {
        String gauge = GAUGES + "/old";
        String service = SERVICES + "/old";
        String ports = "{\"spec\": {\"ports\": [{\"port\": NUMBER}]}}";
        String ordered =
                """
                {"spec": {"$setElementOrder/ports": [{"port": 1}, {"port": NUMBER}],
                 "ports": [{"port": 1, "name": "a"}, {"port": NUMBER, "name": "b"}]}}
                """;
        String add = "[{\"op\": \"add\", \"path\": \"%s\", \"value\": NUMBER}]";
        String bound = DEFINITION.formatted("dial", "Dial", "NUMBER", "1");
        return List.of(
                new Place("built-in", "POST", SERVICES, JSON, SERVICE.formatted("new")),
                new Place("built-in", "POST", SERVICES, YAML, SERVICE.formatted("new")),
                new Place(
                        "built-in",
                        "PATCH",
                        service,
                        JSON_PATCH,
                        add.formatted("/spec/ports/0/port")),
                new Place("built-in", "PATCH", service, MERGE, ports),
                new Place("built-in", "PATCH", service, STRATEGIC, ordered),
                new Place("built-in", "PATCH", SERVICES + "/new", APPLY, SERVICE.formatted("new")),
                new Place("custom", "POST", GAUGES, JSON, GAUGE.formatted("new")),
                new Place("custom", "POST", GAUGES, YAML, GAUGE.formatted("new")),
                new Place("custom", "PATCH", gauge, JSON_PATCH, add.formatted("/spec/any")),
                new Place("custom", "PATCH", gauge, MERGE, "{\"spec\": {\"n\": NUMBER}}"),
                new Place("custom", "PATCH", GAUGES + "/new", APPLY, GAUGE.formatted("new")),
                new Place("schema", "POST", DEFINITIONS, JSON, bound),
                new Place(
                        "options",
                        "DELETE",
                        gauge,
                        JSON,
                        "{\"dryRun\": [\"All\"], \"gracePeriodSeconds\": NUMBER}"));
    }

    /** Where it stands in a text that has a parser of its own. */
    static List<Place> texts() {
        String owned =
                """
                {"metadata": {"managedFields": [{"manager": "m", "operation": "Update",
                 "apiVersion": "numbers.example.com/v1", "fieldsType": "FieldsV1",
                 "fieldsV1": {"f:spec": {"f:set": {"v:NUMBER": {}, "v:2": {}}}}}]}}
                """;
        String pod =
                """
                {"metadata": {"name": "p"}, "spec": {"containers": [{"name": "c", "image": "i",
                 "resources": {"limits": {"cpu": "NUMBER"}, "requests": {"cpu": "1"}}}]}}
                """;
        String column = DEFINITION.formatted("dial", "Dial", "1", "NUMBER");
        return List.of(
                new Place("managed fields", "PATCH", GAUGES + "/old", MERGE, owned),
                new Place("quantity", "POST", PODS, JSON, pod),
                new Place("column", "POST", DEFINITIONS, JSON, column));
    }

    /** For the fuzzer, which damages the number alone. */
    static List<Sample> all() {
        return Stream.concat(values().stream(), texts().stream())
                .flatMap(place ->
                        Stream.of("80", "-1234567890123456789.5e+10")
                                .map(number -> sample(place, number)))
                .toList();
    }

    private static Sample sample(Place place, String number) {
        return new Sample(number.getBytes(UTF_8), damaged -> place.with(FuzzSamples.text(damaged)));
    }
}
