package io.trireme.controllers.admissionpolicystatus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.codec.Json;
import io.trireme.api.schema.SchemaCatalog;
import io.trireme.controllers.admissionpolicystatus.TypeCheckPlan.Warning;
import io.trireme.controllers.discovery.ApiCatalog;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

class TypeCheckPlanTest {
    private static final ApiCatalog CATALOG =
            ApiCatalog.of(
                    List.of(
                            object(
                                    """
                                    {"items":[{"metadata":{},"versions":[{"version":"v1","resources":[
                                      {"resource":"pods","responseKind":{"kind":"Pod"}}]}]},
                                    {"metadata":{"name":"apps"},"versions":[{"version":"v1","resources":[
                                      {"resource":"deployments","responseKind":{"kind":"Deployment"}},
                                      {"resource":"replicasets","responseKind":{"kind":"ReplicaSet"}}]}]}]}\
                                    """)));

    private static ObjectNode object(String json) {
        return (ObjectNode) Json.parse(json.getBytes(UTF_8));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    named kinds, in order      | "apps"    | "v1"      | "replicasets","deployments" | Deployment ReplicaSet
                    of several groups          | "apps","" | "v1"      | "pods","deployments"        | Pod Deployment
                    no subresources            | "apps"    | "v1"      | "deployments/scale"         | ``
                    no wildcard for resources  | "apps"    | "v1"      | "*"                         | ``
                    no wildcard for groups     | "*"       | "v1"      | "pods"                      | ``
                    no wildcard for versions   | ""        | "*"       | "pods"                      | ``
                    none that nobody serves    | ""        | "v1"      | "unicorns"                  | ``
                    """)
    void kindsAreThoseThatRulesName(
            String behaviour, String groups, String versions, String resources, String kinds) {
        var policy =
                object(
                        """
                        {"spec":{"matchConstraints":{"resourceRules":[
                        {"apiGroups":[%s],"apiVersions":[%s],"resources":[%s]}]}}}\
                        """
                                .formatted(groups, versions, resources));

        assertEquals(
                kinds,
                TypeCheckPlan.kinds(policy, CATALOG).stream()
                        .map(GroupVersionKind::kind)
                        .collect(Collectors.joining(" ")),
                behaviour);
    }

    /** The policy of Kubernetes' recordings, and its warnings. */
    @Test
    void warningsAreThoseOfKubernetes() {
        var policy =
                object(
                        """
                        {"spec":{"validations":[{"expression":"object.replicas > 1"},
                        {"expression":"object.spec.replicas == 'x'"},
                        {"expression":"object.spec.replicas > 1"}]}}\
                        """);

        assertEquals(
                List.of(
                        new Warning(
                                "spec.validations[0].expression",
                                """
                                apps/v1, Kind=Deployment: ERROR: <input>:1:7: undefined field 'replicas'
                                 | object.replicas > 1
                                 | ......^
                                """),
                        new Warning(
                                "spec.validations[1].expression",
                                """
                                apps/v1, Kind=Deployment: ERROR: <input>:1:22: found no matching \
                                overload for '_==_' applied to '(int, string)'
                                 | object.spec.replicas == 'x'
                                 | .....................^
                                """)),
                warnings(policy, "Deployment"));
    }

    @Test
    void expressionIsCheckedForEachKindWithItsVariables() {
        var policy =
                object(
                        """
                        {"spec":{"variables":[{"name":"n","expression":"object.spec.replicas"}],
                        "validations":[{"expression":"variables.n > 1","messageExpression":
                        "string(object.spec.paused)"}]}}\
                        """);

        List<Warning> warnings = warnings(policy, "Deployment", "ReplicaSet");

        assertEquals(1, warnings.size());
        assertEquals("spec.validations[0].messageExpression", warnings.getFirst().fieldRef());
        assertEquals(
                "apps/v1, Kind=ReplicaSet: ERROR: <input>:1:19: undefined field 'paused'",
                warnings.getFirst().warning().lines().findFirst().orElseThrow());
    }

    private static List<Warning> warnings(ObjectNode policy, String... kinds) {
        var schemas = TypeCheckPlan.schemas();
        for (String name : kinds) {
            var kind = new GroupVersionKind("apps", "v1", name);
            schemas.put(kind, SchemaCatalog.builtIn().findKind(kind).orElseThrow());
        }
        return TypeCheckPlan.warnings(policy, schemas, Optional.empty());
    }
}
