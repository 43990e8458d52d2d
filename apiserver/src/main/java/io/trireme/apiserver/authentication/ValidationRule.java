package io.trireme.apiserver.authentication;

import io.trireme.api.cel.ClaimExpression;
import io.trireme.api.codec.ConfigNode;

import tools.jackson.databind.JsonNode;

/** A condition on a token's claims or on the user that they map to. */
sealed interface ValidationRule {
    void check(JsonNode input) throws InvalidTokenException;

    static ValidationRule parseClaimRule(ConfigNode node) {
        node.allowOnly("claim", "requiredValue", "expression", "message");
        String claim = node.field("claim").text();
        boolean computed = !node.field("expression").text().isEmpty();
        if (claim.isEmpty() != computed) {
            throw computed
                    ? node.invalid("claim and expression can't both be set")
                    : node.error("Required value: claim or expression is required");
        }
        var misplaced = node.field(computed ? "requiredValue" : "message");
        if (!misplaced.text().isEmpty()) {
            throw misplaced.invalid(
                    "may not be specified when " + (computed ? "expression" : "claim") + " is set");
        }
        return computed
                ? new Condition(
                        "claim validation expression",
                        ClaimMapping.compile(node.field("expression"), ClaimExpression::claimRule),
                        node.field("message").text())
                : new RequiredClaim(claim, node.field("requiredValue").text());
    }

    static ValidationRule parseUserRule(ConfigNode node) {
        node.allowOnly("expression", "message");
        return new Condition(
                "user info validation rule",
                ClaimMapping.compile(node.field("expression"), ClaimExpression::userRule),
                node.field("message").text());
    }

    /** A claim that must be present with a given value. */
    record RequiredClaim(String claim, String value) implements ValidationRule {
        @Override
        public void check(JsonNode claims) throws InvalidTokenException {
            if (!claims.has(claim)) {
                throw new InvalidTokenException(
                        "oidc: required claim " + claim + " not present in ID token");
            }
            var found = claims.get(claim);
            if (!found.isString()) {
                throw new InvalidTokenException("oidc: parse claim " + claim + ": not a string");
            }
            if (!found.stringValue().equals(value)) {
                throw new InvalidTokenException(
                        "oidc: required claim %s value does not match. Got = %s, want = %s"
                                .formatted(claim, found.stringValue(), value));
            }
        }
    }

    /** An expression that must be true. */
    record Condition(String kind, ClaimExpression expression, String message)
            implements ValidationRule {
        @Override
        public void check(JsonNode input) throws InvalidTokenException {
            String reason;
            try {
                if (expression.holds(input)) {
                    return;
                }
                reason = "validation expression '" + expression.text() + "' failed: " + message;
            } catch (IllegalArgumentException e) {
                reason = e.getMessage();
            }
            throw new InvalidTokenException("oidc: error evaluating " + kind + ": " + reason);
        }
    }
}
