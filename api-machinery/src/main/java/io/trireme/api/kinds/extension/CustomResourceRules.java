package io.trireme.api.kinds.extension;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.custom.SchemaDefaults;
import io.trireme.api.custom.StructuralSchema;
import io.trireme.api.custom.ValueCheck;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.kinds.NameRules;
import io.trireme.api.kinds.ObjectMetaRules;
import io.trireme.api.kinds.Problems;
import io.trireme.api.status.FieldError;
import io.trireme.api.status.FieldError.Reason;
import io.trireme.api.status.Verdict;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The rules of the kind that one version of a CustomResourceDefinition makes. */
public final class CustomResourceRules implements KindRules {
    /** Evaluates the rules in CEL of a schema. */
    public interface RuleEvaluation {
        /** None: the schema has no rules. */
        RuleEvaluation NONE =
                new RuleEvaluation() {
                    @Override
                    public boolean hasRules() {
                        return false;
                    }

                    @Override
                    public Verdict check(ObjectNode object, Optional<ObjectNode> before) {
                        return Verdict.GOOD;
                    }
                };

        boolean hasRules();

        /**
         * @param before what the object is the successor of; empty for a new one
         */
        Verdict check(ObjectNode object, Optional<ObjectNode> before);
    }

    /** Errors after which rules are not evaluated: values may be of other types than they say. */
    private static final Set<Reason> BLOCKING =
            EnumSet.of(
                    Reason.NOT_SUPPORTED,
                    Reason.REQUIRED,
                    Reason.TOO_LONG,
                    Reason.TOO_MANY,
                    Reason.TYPE_INVALID);

    private static final String SELECTOR = "labelSelectorPath";
    private static final List<String> SCALE_PATHS =
            List.of("specReplicasPath", "statusReplicasPath", SELECTOR);
    private static final List<String> STATUS_SCALE_PATHS = List.of("statusReplicasPath", SELECTOR);

    private final GroupVersionKind kind;
    private final StructuralSchema schema;
    private final boolean status;
    private final JsonNode scale;
    private final RuleEvaluation evaluation;

    /**
     * @param version the element of {@code spec.versions}; not copied
     */
    public CustomResourceRules(
            GroupVersionKind kind,
            StructuralSchema schema,
            JsonNode version,
            RuleEvaluation evaluation) {
        this.kind = kind;
        this.schema = schema;
        status = Fields.has(version, "subresources", "status");
        scale = Fields.at(version, "subresources", "scale");
        this.evaluation = evaluation;
    }

    @Override
    public void applyDefaults(ObjectNode object) {
        SchemaDefaults.apply(object, schema);
    }

    @Override
    public void prepareForCreate(ObjectNode object) {
        if (status) {
            object.remove("status");
        }
        Fields.child(object, "metadata").put("generation", 1);
    }

    @Override
    public void prepareForUpdate(ObjectNode object, ObjectNode before) {
        ObjectMetaRules.carryOver(object, before);
        if (status) {
            Fields.copy(before, object, "status");
        }
        if (!withoutMetadata(object).equals(withoutMetadata(before))) {
            Fields.put(
                    Fields.child(object, "metadata"),
                    "generation",
                    Fields.number(before, "metadata", "generation") + 1);
        }
    }

    private static ObjectNode withoutMetadata(ObjectNode object) {
        var others = object.objectNode().setAll(object);
        others.remove("metadata");
        return others;
    }

    /** A status update changes the status, and who manages what. */
    @Override
    public void prepareForStatusUpdate(ObjectNode object, ObjectNode before) {
        var metadata = Fields.child(object, "metadata");
        var statusNow = object.get("status");
        object.removeAll();
        before.forEachEntry((name, value) -> {
            if (!name.equals("status")) {
                object.set(name, value.deepCopy());
            }
        });
        if (statusNow != null) {
            object.set("status", statusNow);
        }
        var kept = Fields.child(object, "metadata");
        for (var field : List.of("managedFields", "resourceVersion")) {
            Fields.copy(metadata, kept, field);
        }
    }

    @Override
    public List<FieldError> validateCreate(ObjectNode object) {
        var problems = new Problems();
        if (wrongType(object, problems)) {
            return problems.list();
        }
        ObjectMetaRules.check(object, NameRules.SUBDOMAIN, problems);
        ValueCheck.check(schema, object, Optional.empty()).forEach(problems::add);
        scaleFields(object, SCALE_PATHS, problems);
        return withRules(object, Optional.empty(), problems).errors();
    }

    @Override
    public List<FieldError> validateUpdate(ObjectNode object, ObjectNode before) {
        return judgeUpdate(object, before).errors();
    }

    @Override
    public Verdict judgeUpdate(ObjectNode object, ObjectNode before) {
        return checkUpdate(
                object,
                before,
                SCALE_PATHS,
                () -> ValueCheck.check(schema, object, Optional.of(before)));
    }

    @Override
    public List<String> warnings(ObjectNode object, Optional<ObjectNode> before) {
        return ObjectMetaRules.finalizerWarnings(object, before);
    }

    private Verdict checkUpdate(
            ObjectNode object,
            ObjectNode before,
            List<String> scalePaths,
            Supplier<List<FieldError>> values) {
        var problems = new Problems(before);
        if (wrongType(object, problems)) {
            return Verdict.of(problems.list());
        }
        ObjectMetaRules.checkUpdate(object, before, problems);
        values.get().forEach(problems::add);
        scaleFields(object, scalePaths, problems);
        Verdict verdict = withRules(object, Optional.of(before), problems);
        if (!verdict.errors().isEmpty()) {
            return verdict;
        }
        var warnings = new ArrayList<>(verdict.warnings());
        warnings.addAll(warnings(object, Optional.of(before)));
        return new Verdict(List.of(), warnings);
    }

    @Override
    public List<FieldError> validateStatusUpdate(ObjectNode object, ObjectNode before) {
        return judgeStatusUpdate(object, before).errors();
    }

    @Override
    public Verdict judgeStatusUpdate(ObjectNode object, ObjectNode before) {
        return checkUpdate(
                object,
                before,
                STATUS_SCALE_PATHS,
                () -> ValueCheck.checkStatus(schema, object, before));
    }

    private boolean wrongType(ObjectNode object, Problems problems) {
        mustBe("kind", Fields.text(object, "kind"), kind.kind(), problems);
        mustBe(
                "apiVersion",
                Fields.text(object, "apiVersion"),
                kind.groupVersion().toString(),
                problems);
        return !problems.isEmpty();
    }

    private static void mustBe(String field, String found, String expected, Problems problems) {
        if (found.isEmpty()) {
            problems.required(field);
        } else if (!found.equals(expected)) {
            problems.invalid(field, found, "must be " + expected);
        }
    }

    private Verdict withRules(ObjectNode object, Optional<ObjectNode> before, Problems problems) {
        var errors = new ArrayList<>(problems.list());
        if (!evaluation.hasRules()) {
            return Verdict.of(errors);
        }
        if (errors.stream().anyMatch(error -> BLOCKING.contains(error.reason()))) {
            errors.add(
                    FieldError.invalid(
                            "<nil>",
                            "null",
                            "some validation rules were not checked because the object was invalid;"
                                    + " correct the existing errors to complete validation"));
            return Verdict.of(errors);
        }
        var found = evaluation.check(object, before);
        errors.addAll(found.errors());
        return new Verdict(errors, found.warnings());
    }

    private void scaleFields(ObjectNode object, List<String> keys, Problems problems) {
        for (String key : keys) {
            String path = Fields.text(scale, key);
            if (path.isEmpty()) {
                continue;
            }
            // Kubernetes takes such a path apart at its dots, whatever else it holds.
            String[] steps = path.substring(1).split("\\.", -1);
            var value = Fields.at(object, steps);
            boolean selector = key.equals(SELECTOR);
            if (!selector && value.isIntegralNumber()) {
                replicas(path, value.longValue(), problems);
            } else if (!value.isMissingNode()
                    && !(selector && value.isString())
                    && !value.equals(Fields.at(problems.replaced(), steps))) {
                problems.invalid(path, value, selector ? "must be a string" : "must be an integer");
            }
        }
    }

    private static void replicas(String path, long replicas, Problems problems) {
        if (replicas < 0) {
            problems.invalid(path, replicas, "should be a non-negative integer");
        } else if (replicas > Integer.MAX_VALUE) {
            problems.invalid(
                    path, replicas, "should be less than or equal to " + Integer.MAX_VALUE);
        }
    }

    /** Never: PUT to a name that does not exist is not found. */
    @Override
    public boolean updateMayCreate() {
        return false;
    }

    @Override
    public boolean gracefulDelete() {
        return false;
    }

    @Override
    public ObjectNode emptyObject() {
        return JsonMapper.shared().createObjectNode();
    }

    /** Never: an update says which version it replaces. */
    @Override
    public boolean updateMayOverwrite() {
        return false;
    }

    /** None: status and scale are served by the rules above. */
    @Override
    public Optional<KindRules> subresource(String name) {
        return Optional.empty();
    }

    @Override
    public List<String> fieldsPutBack(String subresource) {
        return switch (subresource) {
            case "" -> status ? List.of("status") : List.of();
            case "status" -> List.of("spec", "metadata");
            case String _ -> List.of();
        };
    }

    @Override
    public boolean ownsWhatIsPutBack() {
        return false;
    }
}
