package io.trireme.api.kinds;

import io.trireme.api.codec.protobuf.InternalForm;
import io.trireme.api.quantity.Quantity;
import io.trireme.api.status.FieldError;
import io.trireme.api.status.FieldError.Reason;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Gathers what is wrong with an object, in Kubernetes' words, and knows what it replaces. Owned by
 * one validation.
 */
public final class Problems {
    public static final String IMMUTABLE = "field is immutable";
    public static final String NOT_NEGATIVE = "must be greater than or equal to 0";

    private final List<FieldError> errors = new ArrayList<>();
    private final JsonNode replaced;

    /** Of a new object, or of a part of one. */
    public Problems() {
        this(MissingNode.getInstance());
    }

    /**
     * @param replaced the object as it was before an update
     */
    public Problems(JsonNode replaced) {
        this.replaced = replaced;
    }

    /**
     * The object before the update; missing for a new one. Some rules are younger than some
     * objects, which may go on breaking them.
     */
    public JsonNode replaced() {
        return replaced;
    }

    public List<FieldError> list() {
        return List.copyOf(errors);
    }

    public boolean isEmpty() {
        return errors.isEmpty();
    }

    public void add(FieldError error) {
        errors.add(error);
    }

    public void addAll(Problems others) {
        errors.addAll(others.errors);
    }

    /**
     * Checks a list by rules that are younger than some objects: one that a write leaves alone may
     * go on breaking them.
     */
    public void addUnlessKept(
            String list, ObjectNode object, BiConsumer<ObjectNode, Problems> check) {
        var own = new Problems();
        check.accept(object, own);
        if (!own.isEmpty() && !Fields.same(object.path(list), replaced.path(list))) {
            addAll(own);
        }
    }

    public void required(String field) {
        required(field, "");
    }

    public void required(String field, String detail) {
        add(FieldError.required(field, detail));
    }

    /**
     * Reports a field of an object that has no value.
     *
     * @param path of the object
     */
    public void requireValue(JsonNode object, String field, String path) {
        if (Fields.empty(object, field)) {
            required(path + "." + field);
        }
    }

    public void invalid(String field, String value, String detail) {
        add(FieldError.invalid(field, GoText.quoted(value), detail));
    }

    public void invalid(String field, long value, String detail) {
        add(FieldError.invalid(field, Long.toString(value), detail));
    }

    /** For lists, objects, numbers: whatever the node prints. */
    public void invalid(String field, JsonNode value, String detail) {
        add(FieldError.invalid(field, printed(value), detail));
    }

    /** Says only what is wrong, not the value. */
    public void invalid(String field, String detail) {
        add(FieldError.invalid(field, detail));
    }

    public void tooMany(String field, int count, int countMax) {
        if (count > countMax) {
            add(FieldError.tooMany(field, count, countMax));
        }
    }

    /**
     * @param printed the value as it is to be shown
     */
    public void invalidPrinted(String field, String printed, String detail) {
        add(FieldError.invalid(field, printed, detail));
    }

    /** One problem for each sentence. */
    public void invalid(String field, String value, List<String> details) {
        details.forEach(detail -> invalid(field, value, detail));
    }

    public void duplicate(String field, String value) {
        add(FieldError.duplicate(field, GoText.quoted(value)));
    }

    public void duplicate(String field, long value) {
        add(FieldError.duplicate(field, Long.toString(value)));
    }

    /**
     * @param printed the value as it is to be shown
     */
    public void duplicatePrinted(String field, String printed) {
        add(FieldError.duplicate(field, printed));
    }

    public void forbidden(String field, String detail) {
        add(FieldError.forbidden(field, detail));
    }

    public void notFound(String field, String value) {
        add(new FieldError(Reason.NOT_FOUND, "Not found: " + GoText.quoted(value), field));
    }

    /**
     * @param detail where it should be
     */
    public void notFound(String field, String value, String detail) {
        String message = "Not found: " + GoText.quoted(value) + ": " + detail;
        add(new FieldError(Reason.NOT_FOUND, message, field));
    }

    public void tooLong(String field, int lengthMax) {
        add(FieldError.tooLong(field, lengthMax));
    }

    /** Checks that the value is one of a few. */
    public void oneOf(String field, String value, String... supported) {
        if (!List.of(supported).contains(value)) {
            add(FieldError.notSupported(field, GoText.quoted(value), List.of(supported)));
        }
    }

    /** Reports a value that is none of a few; lists and objects are printed as JSON. */
    public void notSupported(String field, JsonNode value, String... supported) {
        add(FieldError.notSupported(field, printed(value), List.of(supported)));
    }

    public void notNegative(String field, long value) {
        if (value < 0) {
            invalid(field, value, NOT_NEGATIVE);
        }
    }

    public void between(String field, long value, long min, long max) {
        if (value < min || value > max) {
            invalid(field, value, "must be between " + min + " and " + max + ", inclusive");
        }
    }

    /** Reports a change of a field that must stay. */
    public void immutable(String field, JsonNode value, JsonNode before) {
        if (!Fields.same(value, before)) {
            invalid(field, value, IMMUTABLE);
        }
    }

    /**
     * Reports a change of a struct that must stay, in the form that Kubernetes holds it in.
     *
     * @param definition as for {@link InternalForm#of}
     */
    public void immutable(String field, String definition, JsonNode value, JsonNode before) {
        if (!Fields.same(value, before)) {
            invalid(field, InternalForm.of(definition, value), IMMUTABLE);
        }
    }

    /** Reports a quantity below zero. */
    public void notNegative(String field, JsonNode quantity) {
        Quantities.find(quantity)
                .filter(amount -> amount.signum() < 0)
                .ifPresent(amount -> invalid(field, amount.toString(), NOT_NEGATIVE));
    }

    /** Reports a quantity that is zero or less; what is no quantity counts as zero. */
    public void positive(String field, JsonNode quantity) {
        var amount = Quantities.find(quantity).orElse(Quantity.ZERO);
        if (amount.signum() <= 0) {
            invalid(field, amount.toString(), "must be greater than zero");
        }
    }

    static String printed(JsonNode value) {
        if (value.isMissingNode()) {
            return "null";
        }
        return value.isString() ? GoText.quoted(value.stringValue()) : value.toString();
    }
}
