package io.trireme.apiserver.registry.write;

import io.trireme.api.status.FieldError;
import io.trireme.api.text.GoText;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.registry.admission.AdmissionRequest;
import io.trireme.apiserver.registry.object.Failures;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The options of create, update and patch.
 *
 * @param kind such as {@code CreateOptions}
 * @param fieldManager empty if the client named none
 * @param apply whether the write is a server-side apply
 * @param force apply takes fields over from other managers
 */
public record WriteOptions(
        String kind,
        boolean dryRun,
        String fieldManager,
        FieldValidation fieldValidation,
        boolean apply,
        boolean force)
        implements AdmissionRequest.Options {
    private static final int FIELD_MANAGER_BYTES_MAX = 128;

    /** What becomes of unknown and duplicate fields. */
    public enum FieldValidation {
        STRICT,
        WARN,
        IGNORE
    }

    public static WriteOptions of(QueryParameters query, String kind) {
        var errors = new ArrayList<FieldError>();
        String manager = query.text("fieldManager");
        boolean apply = kind.equals("ApplyOptions");
        if (kind.equals("PatchOptions") && query.has("force")) {
            errors.add(FieldError.forbidden("force", "may not be specified for non-apply patch"));
        }
        if (apply && manager.isEmpty()) {
            errors.add(FieldError.required("fieldManager", "is required for apply patch"));
        }
        checkManager(manager, errors);
        boolean dryRun = checkDryRun(query.all("dryRun"), errors);
        var validation = checkFieldValidation(query.text("fieldValidation"), errors);
        String shownKind = apply ? "PatchOptions" : kind;
        if (!errors.isEmpty()) {
            throw Failures.invalid("meta.k8s.io", shownKind, "", errors);
        }
        return new WriteOptions(shownKind, dryRun, manager, validation, apply, query.flag("force"));
    }

    /** Options of a write that the server makes of its own. */
    public static WriteOptions internal(String manager) {
        return new WriteOptions(
                "UpdateOptions", false, manager, FieldValidation.IGNORE, false, false);
    }

    public WriteOptions withDryRun(boolean dryRun) {
        return new WriteOptions(kind, dryRun, fieldManager, fieldValidation, apply, force);
    }

    /** Admission sees a patch as the create or update that it results in. */
    AdmissionRequest.Options forAdmission(AdmissionRequest.Operation operation) {
        String seen =
                operation == AdmissionRequest.Operation.CREATE ? "CreateOptions" : "UpdateOptions";
        return new Admitted(
                new WriteOptions(seen, dryRun, fieldManager, fieldValidation, false, false),
                kind.equals("PatchOptions"));
    }

    private record Admitted(WriteOptions seen, boolean isPatch)
            implements AdmissionRequest.Options {
        @Override
        public boolean dryRun() {
            return seen.dryRun();
        }

        @Override
        public ObjectNode tree() {
            return seen.tree();
        }
    }

    @Override
    public ObjectNode tree() {
        var tree = tree(kind, dryRun);

        if (!fieldManager.isEmpty()) {
            tree.put("fieldManager", fieldManager);
        }
        return switch (fieldValidation) {
            case STRICT -> tree.put("fieldValidation", "Strict");
            case IGNORE -> tree.put("fieldValidation", "Ignore");
            case WARN -> tree;
        };
    }

    /** An options object with what all kinds of them have. */
    static ObjectNode tree(String kind, boolean dryRun) {
        var tree =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("kind", kind)
                        .put("apiVersion", "meta.k8s.io/v1");
        if (dryRun) {
            tree.putArray("dryRun").add("All");
        }
        return tree;
    }

    private static void checkManager(String manager, List<FieldError> errors) {
        if (manager.getBytes(StandardCharsets.UTF_8).length > FIELD_MANAGER_BYTES_MAX) {
            errors.add(FieldError.tooLong("fieldManager", FIELD_MANAGER_BYTES_MAX));
        }
        int at = 0;
        while (at < manager.length()) {
            int point = manager.codePointAt(at);
            if (!printable(point)) {
                errors.add(
                        FieldError.invalid(
                                "fieldManager",
                                GoText.quoted(manager),
                                "invalid character "
                                        + String.format("U+%04X", point)
                                        + " (at position "
                                        + at
                                        + ")"));
            }
            at += Character.charCount(point);
        }
    }

    private static boolean printable(int point) {
        return switch (Character.getType(point)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR ->
                    false;
            case Character.SPACE_SEPARATOR -> point == ' ';
            default -> true;
        };
    }

    static boolean checkDryRun(List<String> values, List<FieldError> errors) {
        if (Collections.frequency(values, "All") < values.size()) {
            String shown =
                    "[" + String.join(",", values.stream().map(GoText::quoted).toList()) + "]";
            errors.add(FieldError.notSupported("dryRun", shown, List.of("All")));
        }
        return !values.isEmpty();
    }

    private static FieldValidation checkFieldValidation(String value, List<FieldError> errors) {
        return switch (value) {
            case "", "Warn" -> FieldValidation.WARN;
            case "Strict" -> FieldValidation.STRICT;
            case "Ignore" -> FieldValidation.IGNORE;
            case String other -> {
                errors.add(
                        FieldError.notSupported(
                                "fieldValidation",
                                GoText.quoted(other),
                                List.of("", "Ignore", "Strict", "Warn")));
                yield FieldValidation.WARN;
            }
        };
    }
}
