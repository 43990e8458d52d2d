package io.trireme.api.kinds;

import io.trireme.api.names.IpAddress;
import io.trireme.api.names.IpRange;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;

import java.math.BigDecimal;
import java.util.List;
import java.util.function.BiConsumer;

/** The warnings of one write, and those that several kinds have in common. */
public final class Warnings {
    /**
     * Some checks compare all pairs of a list. More than this would not fit a response's headers.
     */
    private static final int COUNT_MAX = 100;

    private final List<String> texts;

    /**
     * @param texts receives the warnings
     */
    public Warnings(List<String> texts) {
        this.texts = texts;
    }

    /** Whether further warnings are dropped. */
    public boolean isFull() {
        return texts.size() >= COUNT_MAX;
    }

    public void add(String text) {
        if (!isFull()) {
            texts.add(text);
        }
    }

    public void add(String field, String text) {
        add(field + ": " + text);
    }

    /**
     * Visits the values at a dotted path, each with its field path. A step {@code name[]} stands
     * for every element of a list.
     *
     * @param field the path of {@code from}; empty for a whole object
     */
    public static void each(
            JsonNode from, String field, String path, BiConsumer<JsonNode, String> visitor) {
        if (from.isMissingNode() || from.isNull()) {
            return;
        }
        if (path.isEmpty()) {
            visitor.accept(from, field);
            return;
        }
        int dot = path.indexOf('.');
        String step = dot < 0 ? path : path.substring(0, dot);
        String rest = dot < 0 ? "" : path.substring(dot + 1);
        boolean list = step.endsWith("[]");
        String name = list ? step.substring(0, step.length() - 2) : step;
        JsonNode value = from.path(name);
        if (value.isMissingNode()) {
            return;
        }
        String inner = field.isEmpty() ? name : field + "." + name;
        if (!list) {
            each(value, inner, rest, visitor);
            return;
        }
        for (int i = 0; i < value.size(); i++) {
            each(value.path(i), inner + "[" + i + "]", rest, visitor);
        }
    }

    /** Warns if the object has the annotation. */
    public void annotation(JsonNode object, String field, String key, String text) {
        if (Fields.has(object, "metadata", "annotations", key)) {
            add((field.isEmpty() ? "" : field + ".") + "metadata.annotations[" + key + "]", text);
        }
    }

    /** Warns of an address that is not in canonical form. */
    public void address(JsonNode value, String field) {
        String text = value.stringValue("");
        // Most addresses are IPv4, which validation accepts only in canonical form.
        if (text.indexOf(':') >= 0) {
            IpAddress.findStrict(text)
                    .filter(address -> !address.isMapped())
                    .ifPresent(
                            address -> canonical(field, "IPv6 address", text, address.canonical()));
        }
    }

    /** Warns of a CIDR that is not in canonical form. */
    public void range(JsonNode value, String field) {
        String text = value.stringValue("");
        IpRange.findStrict(text)
                .filter(range -> !range.address().isMapped())
                .ifPresent(range -> canonical(field, "IPv6 CIDR value", text, range.toString()));
    }

    private void canonical(String field, String what, String text, String canonical) {
        if (!text.equals(canonical)) {
            add(
                    field,
                    what
                            + " "
                            + GoText.quoted(text)
                            + " should be in RFC 5952 canonical format ("
                            + GoText.quoted(canonical)
                            + ")");
        }
    }

    /** Warns if the amount of a resource that is counted in bytes has a fraction. */
    public void wholeBytes(JsonNode amounts, String field, String resource) {
        Quantities.find(amounts.path(resource))
                .filter(amount -> amount.amount().remainder(BigDecimal.ONE).signum() != 0)
                .ifPresent(amount ->
                        add(
                                field + "[" + resource + "]",
                                "fractional byte value "
                                        + GoText.quoted(amount.toString())
                                        + " is invalid, must be an integer"));
    }
}
