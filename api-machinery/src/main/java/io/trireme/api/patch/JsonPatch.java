package io.trireme.api.patch;

import io.trireme.api.codec.Json;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.Optional;

/**
 * JSON patch, RFC 6902, with the liberties of the library that Kubernetes uses: a path may lack its
 * first slash, {@code replace} may set what is not there, an index may count from the end, a {@code
 * test} for null passes where nothing is. Refusals have that library's words.
 */
public final class JsonPatch {
    /** More operations are refused with 413, as Kubernetes does. */
    public static final int OPERATIONS_MAX = 10_000;

    /** A copy may multiply the document; beyond this size in characters the patch is refused. */
    private static final long COPIED_MAX = 3L << 20;

    private JsonNode document;
    private long copied;

    private JsonPatch(ObjectNode document) {
        this.document = document;
    }

    /** What a patch comes to. */
    public sealed interface Outcome {
        record Patched(ObjectNode object) implements Outcome {}

        /** A {@code test} found another value than the one it names. */
        record TestFailed(String why) implements Outcome {}

        /** An operation does not fit the object. */
        record Inapplicable(String why) implements Outcome {}
    }

    /**
     * The target after all operations.
     *
     * @throws io.trireme.api.status.ApiStatusException 400 if the patch is not a list of operations
     *     or nests too deeply, 413 if it is too long, 422 if an operation fails
     */
    public static ObjectNode apply(JsonNode patch, ObjectNode target) {
        return switch (attempt(patch, target)) {
            case Outcome.Patched(var object) -> object;
            case Outcome.TestFailed _, Outcome.Inapplicable _ -> throw PatchErrors.rejected();
        };
    }

    /**
     * As {@link #apply}, for who has to know why an operation fails.
     *
     * @throws io.trireme.api.status.ApiStatusException 400 if the patch is not a list of operations
     *     or nests too deeply, 413 if it is too long
     */
    public static Outcome attempt(JsonNode patch, ObjectNode target) {
        if (patch.isNull()) {
            return new Outcome.Patched(target.deepCopy());
        }
        if (!patch.isArray()) {
            throw PatchErrors.undecodable(patch, "[]handlers.jsonPatchOp");
        }
        if (patch.size() > OPERATIONS_MAX) {
            throw PatchErrors.tooLarge(
                    "The allowed maximum operations in a JSON patch is "
                            + OPERATIONS_MAX
                            + ", got "
                            + patch.size());
        }
        for (var operation : patch) {
            if (!operation.isObject()) {
                throw PatchErrors.undecodable(operation, "handlers.jsonPatchOp");
            }
        }
        var run = new JsonPatch(target.deepCopy());
        try {
            for (var operation : patch) {
                run.perform(operation);
            }
        } catch (Stop stop) {
            return stop.outcome;
        }
        // Each operation can nest the document deeper, until a walk overflows the stack.
        Json.requireReadable(run.document);
        return run.document instanceof ObjectNode result
                ? new Outcome.Patched(result)
                : new Outcome.Inapplicable("the result is not an object");
    }

    /** Ends the run of a patch; never leaves this class. */
    private static final class Stop extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient Outcome outcome;

        Stop(Outcome outcome) {
            super(null, null, false, false);
            this.outcome = outcome;
        }
    }

    private static Stop inapplicable(String why) {
        return new Stop(new Outcome.Inapplicable(why));
    }

    private void perform(JsonNode operation) {
        String op = operation.path("op").asString("");
        switch (op) {
            case "add" -> {
                var path = text(operation, "path");
                place(op, "path: " + GoText.quoted(path), path).add(value(operation));
            }
            case "replace" -> replace(text(operation, "path"), value(operation));
            case "remove" -> {
                var path = text(operation, "path");
                place(op, "path: " + GoText.quoted(path), path).remove();
            }
            case "move" -> {
                var from = from(operation);
                var moved = from.require();
                from.remove();
                destination(operation).add(moved);
            }
            case "copy" -> {
                var original = from(operation).require();
                Json.requireReadable(original);
                copied += original.toString().length();
                if (copied > COPIED_MAX) {
                    throw inapplicable("the copies are larger than " + COPIED_MAX + " characters");
                }
                destination(operation).add(original.deepCopy());
            }
            case "test" -> test(text(operation, "path"), value(operation));
            default -> throw inapplicable("Unexpected kind: " + op);
        }
    }

    private void replace(String path, JsonNode value) {
        if (path.isEmpty()) {
            document = value;
        } else {
            place("replace", "path: " + path, path).replace(value);
        }
    }

    private void test(String path, JsonNode expected) {
        var actual =
                path.isEmpty()
                        ? Optional.of(document)
                        : place("test", "path: " + path, path).find();
        if (!same(actual.orElse(NullNode.getInstance()), expected)) {
            throw new Stop(
                    new Outcome.TestFailed("testing value " + path + " failed: test failed"));
        }
    }

    private Place from(JsonNode operation) {
        String from = text(operation, "from");
        return place(operation.path("op").asString(), "from path: " + from, from);
    }

    private Place destination(JsonNode operation) {
        String path = text(operation, "path");
        return place(operation.path("op").asString(), "destination path: " + path, path);
    }

    private static String text(JsonNode operation, String field) {
        var value = operation.path(field);
        if (!value.isString()) {
            String op = operation.path("op").asString();
            throw inapplicable(op + " operation failed to decode " + field + ": missing value");
        }
        return value.asString();
    }

    private static JsonNode value(JsonNode operation) {
        var value = operation.get("value");
        return value == null ? NullNode.getInstance() : value.deepCopy();
    }

    /** Equal as JSON: numbers by their digits, whatever Java type holds them. */
    private static boolean same(JsonNode left, JsonNode right) {
        return left.equals(
                (a, b) ->
                        a.isNumber() && b.isNumber() && a.asString().equals(b.asString())
                                ? 0
                                : (a.equals(b) ? 0 : 1),
                right);
    }

    /**
     * Finds the container that a path ends in; only the last part need not exist.
     *
     * @param what as a refusal calls the path
     */
    private Place place(String op, String what, String path) {
        var where = "error in " + op + " for path: '" + path + "': ";
        var parts = path.split("/", -1);
        Optional<JsonNode> container = parts.length < 2 ? Optional.empty() : Optional.of(document);
        for (int i = 1; i < parts.length - 1 && container.isPresent(); i++) {
            container = new Place(container.get(), unescape(parts[i]), where).findIfAny();
        }
        return container
                .filter(JsonNode::isContainer)
                .map(found -> new Place(found, unescape(parts[parts.length - 1]), where))
                .orElseThrow(() ->
                        inapplicable(
                                op
                                        + " operation does not apply: doc is missing "
                                        + what
                                        + ": missing value"));
    }

    private static String unescape(String part) {
        return part.replace("~1", "/").replace("~0", "~");
    }

    /**
     * One key in an object, or one index of a list.
     *
     * @param where begins what a refusal says
     */
    private record Place(JsonNode container, String key, String where) {
        Optional<JsonNode> find() {
            return switch (container) {
                case ObjectNode object -> Optional.ofNullable(object.get(key));
                case ArrayNode list -> Optional.of(list.get(index(list.size() - 1, list.size())));
                default -> Optional.empty();
            };
        }

        /** As {@link #find}, and nothing where a list has no such index. */
        Optional<JsonNode> findIfAny() {
            return container instanceof ArrayNode list
                    ? place(list.size() - 1, list.size()).map(list::get)
                    : find();
        }

        JsonNode require() {
            return find().orElse(NullNode.getInstance());
        }

        void add(JsonNode value) {
            switch (container) {
                case ArrayNode list when key.equals("-") -> list.add(value);
                case ArrayNode list -> list.insert(index(list.size(), list.size() + 1), value);
                default -> ((ObjectNode) container).set(key, value);
            }
        }

        void replace(JsonNode value) {
            if (container instanceof ArrayNode list) {
                list.set(index(list.size() - 1, list.size()), value);
            } else {
                ((ObjectNode) container).set(key, value);
            }
        }

        void remove() {
            if (container instanceof ArrayNode list) {
                list.remove(index(list.size() - 1, list.size()));
            } else if (((ObjectNode) container).remove(key) == null) {
                throw inapplicable(
                        where + "Unable to remove nonexistent key: " + key + ": missing value");
            }
        }

        private int index(int max, int size) {
            return place(max, size)
                    .orElseThrow(() ->
                            inapplicable(
                                    where
                                            + "Unable to access invalid index: "
                                            + key
                                            + ": invalid index referenced"));
        }

        /** A negative index counts from the end. */
        private Optional<Integer> place(int max, int size) {
            try {
                int index = Integer.parseInt(key);
                int place = index < 0 ? index + size : index;
                return place >= 0 && place <= max ? Optional.of(place) : Optional.empty();
            } catch (NumberFormatException _) {
                return Optional.empty();
            }
        }
    }
}
