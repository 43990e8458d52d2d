package io.trireme.api.cel;

import dev.cel.common.types.CelKind;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * An expression of an AuthenticationConfiguration (KEP-3331), over a token's {@code claims} or the
 * mapped {@code user}. Immutable. Compiling and evaluating throw {@link IllegalArgumentException}
 * with the reason.
 */
public final class ClaimExpression {
    private static final long COST_MAX = 1_000_000;
    private static final String CLAIMS = "claims";
    private static final String USER = "user";

    private static final Environment BASE =
            Environment.of(List.of(AdmissionTypes.USER), FunctionTable.declarations());
    private static final Environment OF_CLAIMS =
            BASE.with(Map.of(CLAIMS, MapType.create(SimpleType.STRING, SimpleType.DYN)));
    private static final Environment OF_USER = BASE.with(Map.of(USER, AdmissionTypes.USER));

    private final String text;
    private final String variable;
    private final Expression expression;

    private ClaimExpression(String text, String variable, Environment environment) {
        this.text = text;
        this.variable = variable;
        try {
            this.expression = environment.compile(text);
        } catch (ExpressionException e) {
            throw new IllegalArgumentException("compilation failed: " + e.getMessage(), e);
        }
    }

    public static ClaimExpression mapping(String text) {
        return new ClaimExpression(text, CLAIMS, OF_CLAIMS);
    }

    public static ClaimExpression claimRule(String text) {
        return mapping(text).requireBool();
    }

    public static ClaimExpression userRule(String text) {
        return new ClaimExpression(text, USER, OF_USER).requireBool();
    }

    private ClaimExpression requireBool() {
        if (!expression.isBool() && expression.type().kind() != CelKind.DYN) {
            throw new IllegalArgumentException("must evaluate to bool");
        }
        return this;
    }

    public String text() {
        return text;
    }

    /** Whether the expression contains {@code claims.NAME} or {@code claims.?NAME}. */
    public boolean usesClaim(String name) {
        return expression.selects(CLAIMS, name);
    }

    public boolean holds(JsonNode input) {
        if (evaluate(input) instanceof Boolean result) {
            return result;
        }
        throw new IllegalArgumentException("validation expression must return a boolean");
    }

    public String string(JsonNode input) {
        if (evaluate(input) instanceof String result) {
            return result;
        }
        throw new IllegalArgumentException("expression must return a string");
    }

    /** The result as a list, without empty strings. Null is the empty list. */
    public List<String> strings(JsonNode input) {
        Object result = evaluate(input);
        var strings = new ArrayList<String>();
        if (!(result instanceof NullValue)) {
            for (Object item : result instanceof ListValue list ? list : List.of(result)) {
                if (!(item instanceof String string)) {
                    throw new IllegalArgumentException(
                            "expression must return a string or a list of strings");
                }
                if (!string.isEmpty()) {
                    strings.add(string);
                }
            }
        }
        return strings;
    }

    private Object evaluate(JsonNode input) {
        Object result = expression.evaluate(Map.of(variable, value(input)), COST_MAX).value();
        if (result instanceof Fault fault) {
            throw new IllegalArgumentException(
                    "expression '" + text + "' resulted in error: " + fault.message());
        }
        return result;
    }

    /** As in Kubernetes, every JSON number is a double. */
    private static Object value(JsonNode json) {
        return switch (json) {
            case ObjectNode object -> new ClaimMap(object);
            case ArrayNode array -> new ClaimList(array);
            case JsonNode number when number.isNumber() -> number.doubleValue();
            case JsonNode other -> PlainValues.of(other);
        };
    }

    /** A map whose keys may also be written escaped: {@code a__dot__b} for {@code a.b}. */
    private record ClaimMap(ObjectNode json) implements MapValue {
        @Override
        public long size() {
            return json.size();
        }

        @Override
        public Optional<Object> find(Object key) {
            if (!(key instanceof String name)) {
                return Optional.empty();
            }
            if (json.has(name) || !name.contains("__")) {
                return Optional.ofNullable(json.get(name)).map(ClaimExpression::value);
            }
            return json.propertyNames().stream()
                    .filter(plain -> Escapes.escape(plain).equals(Optional.of(name)))
                    .findFirst()
                    .map(plain -> value(json.get(plain)));
        }

        @Override
        public Iterable<Object> keys() {
            return () -> json.propertyNames().stream().map(Object.class::cast).iterator();
        }
    }

    private record ClaimList(ArrayNode json) implements ListValue {
        @Override
        public long size() {
            return json.size();
        }

        @Override
        public Object get(int index) {
            return value(json.get(index));
        }

        @Override
        public Iterator<Object> iterator() {
            return IntStream.range(0, json.size()).mapToObj(this::get).iterator();
        }
    }
}
