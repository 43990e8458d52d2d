package io.trireme.api.definition;

import io.trireme.api.Lazy;
import io.trireme.api.cel.CelRules;
import io.trireme.api.custom.StructuralSchema;
import io.trireme.api.kinds.extension.CustomResourceRules.RuleEvaluation;
import io.trireme.api.status.Verdict;

import tools.jackson.databind.node.ObjectNode;

import java.util.Optional;
import java.util.function.Supplier;

/** The rules in CEL of a schema, compiled by the first write that they validate. */
record CelRuleEvaluation(Supplier<CelRules> rules) implements RuleEvaluation {
    static CelRuleEvaluation of(StructuralSchema schema) {
        return new CelRuleEvaluation(new Lazy<>(() -> CelRules.compile(schema.declaration())));
    }

    @Override
    public boolean hasRules() {
        return !rules.get().isEmpty();
    }

    @Override
    public Verdict check(ObjectNode object, Optional<ObjectNode> before) {
        return rules.get().check(object, before);
    }
}
