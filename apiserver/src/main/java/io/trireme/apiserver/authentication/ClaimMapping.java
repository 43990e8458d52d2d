package io.trireme.apiserver.authentication;

import io.trireme.api.cel.ClaimExpression;
import io.trireme.api.codec.ConfigNode;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The source of one attribute of a user: a claim, an expression, or nothing.
 *
 * @param attribute its name in messages
 */
record ClaimMapping(
        String attribute, String claim, String prefix, Optional<ClaimExpression> expression) {

    /** Reads {@code username} or {@code groups}, whose claim needs a prefix. */
    static ClaimMapping parsePrefixed(ConfigNode node, String attribute) {
        node.allowOnly("claim", "prefix", "expression");
        var prefix = node.field("prefix");
        var mapping = read(node, attribute, prefix.text());
        if (mapping.expression.isPresent() && prefix.isSet()) {
            throw prefix.invalid("may not be specified when expression is set");
        }
        if (!mapping.claim.isEmpty() && !prefix.isSet()) {
            throw prefix.error(
                    "Required value: prefix is required when claim is set. It can be set to an"
                            + " empty string to disable prefixing");
        }
        return mapping;
    }

    static ClaimMapping parse(ConfigNode node, String attribute) {
        node.allowOnly("claim", "expression");
        return read(node, attribute, "");
    }

    private static ClaimMapping read(ConfigNode node, String attribute, String prefix) {
        String claim = node.field("claim").text();
        var expression = node.field("expression");
        if (expression.text().isEmpty()) {
            return new ClaimMapping(attribute, claim, prefix, Optional.empty());
        }
        if (!claim.isEmpty()) {
            throw node.invalid("claim and expression can't both be set");
        }
        return new ClaimMapping(
                attribute, "", "", Optional.of(compile(expression, ClaimExpression::mapping)));
    }

    static ClaimExpression compile(ConfigNode node, Function<String, ClaimExpression> compiler) {
        String text = node.requireText();
        try {
            return compiler.apply(text);
        } catch (IllegalArgumentException e) {
            throw node.invalid(e.getMessage());
        }
    }

    boolean isSet() {
        return !claim.isEmpty() || expression.isPresent();
    }

    boolean expressionUses(String name) {
        return expression.filter(one -> one.usesClaim(name)).isPresent();
    }

    /** The one value, without the prefix. A mapped claim must be present. */
    String string(JsonNode claims) throws InvalidTokenException {
        if (expression.isPresent()) {
            return evaluate(one -> one.string(claims));
        }
        if (claim.isEmpty()) {
            return "";
        }
        if (!claims.path(claim).isString()) {
            throw unreadable(claims.has(claim) ? "not a string" : "claim not present");
        }
        return claims.get(claim).stringValue();
    }

    /** All values, with the prefix. The claim may be absent, a string or a list of strings. */
    List<String> strings(JsonNode claims) throws InvalidTokenException {
        if (expression.isPresent()) {
            return evaluate(one -> one.strings(claims));
        }
        if (claim.isEmpty() || !claims.hasNonNull(claim)) {
            return List.of();
        }
        var value = claims.get(claim);
        var values = value.isArray() ? value.valueStream().toList() : List.of(value);
        if (!values.stream().allMatch(JsonNode::isString)) {
            throw unreadable("not a string or a list of strings");
        }
        return values.stream().map(one -> prefix + one.stringValue()).toList();
    }

    private <T> T evaluate(Function<ClaimExpression, T> evaluation) throws InvalidTokenException {
        try {
            return evaluation.apply(expression.orElseThrow());
        } catch (IllegalArgumentException e) {
            throw new InvalidTokenException(
                    "oidc: error evaluating " + attribute + " claim expression: " + e.getMessage());
        }
    }

    private InvalidTokenException unreadable(String reason) {
        return new InvalidTokenException(
                "oidc: parse " + attribute + " claim " + GoText.quoted(claim) + ": " + reason);
    }
}
