package io.trireme.apiserver.routes;

import io.trireme.api.kinds.Fields;
import io.trireme.api.selector.FieldSelector;
import io.trireme.api.selector.LabelSelector;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.rbac.Selectors;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The selectors of a list or watch in an access review (KEP-4601). An invalid selector is ignored,
 * which only broadens the request, and is reported in {@code evaluationError}.
 */
record ReviewSelectors(Selectors selectors, List<String> problems) {
    /**
     * @param attributes {@code spec.resourceAttributes}, if there are any
     */
    static ReviewSelectors of(JsonNode attributes) {
        var problems = new ArrayList<String>();
        String fields =
                text(
                        attributes,
                        "fieldSelector",
                        FieldSelector::parse,
                        ReviewSelectors::fieldTerm,
                        problems);
        String labels =
                text(
                        attributes,
                        "labelSelector",
                        LabelSelector::parse,
                        ReviewSelectors::labelTerm,
                        problems);
        return new ReviewSelectors(new Selectors(fields, labels), List.copyOf(problems));
    }

    private static String text(
            JsonNode attributes,
            String field,
            Consumer<String> parser,
            Function<JsonNode, Optional<String>> term,
            List<String> problems) {
        String problem = "spec.resourceAttributes." + field + " %s due to parse error";
        String raw = Fields.text(attributes, field, "rawSelector");
        if (!raw.isEmpty()) {
            try {
                parser.accept(raw);
                return raw;
            } catch (ApiStatusException _) {
                problems.add(problem.formatted("ignored"));
                return "";
            }
        }
        var requirements = attributes.path(field).path("requirements");
        var terms = requirements.valueStream().flatMap(one -> term.apply(one).stream()).toList();
        if (terms.size() < requirements.size()) {
            problems.add(problem.formatted(terms.isEmpty() ? "ignored" : "partially ignored"));
        }
        return String.join(",", terms);
    }

    private static Optional<String> fieldTerm(JsonNode requirement) {
        var values = Fields.strings(requirement, "values");
        String operator = Fields.text(requirement, "operator");
        String key = Fields.text(requirement, "key");
        if (values.size() != 1
                || !List.of("In", "NotIn").contains(operator)
                || !key.matches("[^,=!\\\\]+")) {
            return Optional.empty();
        }
        return Optional.of(
                new FieldSelector.Requirement(key, operator.equals("In"), values.getFirst())
                        .toString());
    }

    private static Optional<String> labelTerm(JsonNode requirement) {
        var selector = JsonNodeFactory.instance.objectNode();
        selector.putArray("matchExpressions").add(requirement);
        try {
            return Optional.of(LabelSelector.of(selector).toString());
        } catch (ApiStatusException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
