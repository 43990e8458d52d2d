package io.trireme.apiserver.registry.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;

/**
 * The estimate of the heap that a CustomResourceDefinition takes once all its versions are in use.
 * It scans the compact JSON without parsing it, because the cache feed's thread computes it. The
 * factors are measured, and rounded up.
 */
final class DefinitionCost {
    /** The definition's resources, watch cache and OpenAPI documents. */
    private static final int BASE_BYTES = 32 << 10;

    /** A JSON object is mostly the schema of a field: a tree node and a structural schema. */
    private static final int OBJECT_BYTES = 400;

    private static final int VALUE_BYTES = 64;

    /** A single rule gives every field of its schema a CEL type. */
    private static final int TYPED_OBJECT_BYTES = 256;

    private static final int EXPRESSION_BYTES_PER_CHARACTER = 80;

    private static final List<byte[]> EXPRESSION_KEYS =
            List.of("\"rule\":".getBytes(UTF_8), "\"messageExpression\":".getBytes(UTF_8));

    private DefinitionCost() {}

    static int bytes(byte[] json) {
        int objects = 0;
        int values = 0;
        int expressionCharacters = 0;
        int at = 0;
        while (at < json.length) {
            if (json[at] == '"') {
                int end = endOfString(json, at);
                expressionCharacters += followsExpressionKey(json, at) ? end - at : 0;
                at = end;
            } else {
                objects += json[at] == '{' ? 1 : 0;
                values += json[at] == ',' ? 1 : 0;
                at++;
            }
        }
        int perObject = OBJECT_BYTES + (expressionCharacters > 0 ? TYPED_OBJECT_BYTES : 0);
        return BASE_BYTES
                + 2 * json.length
                + objects * perObject
                + values * VALUE_BYTES
                + expressionCharacters * EXPRESSION_BYTES_PER_CHARACTER;
    }

    private static int endOfString(byte[] json, int start) {
        int at = start + 1;
        while (at < json.length && json[at] != '"') {
            at += json[at] == '\\' ? 2 : 1;
        }
        return at + 1;
    }

    private static boolean followsExpressionKey(byte[] json, int at) {
        for (byte[] key : EXPRESSION_KEYS) {
            if (at >= key.length && Arrays.equals(json, at - key.length, at, key, 0, key.length)) {
                return true;
            }
        }
        return false;
    }
}
