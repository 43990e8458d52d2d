package io.trireme.chaos.report;

import java.util.Locale;

/**
 * A builder of HTML, SVG and XML that escapes every text and attribute value. Only the names of
 * elements and attributes, which are constants of this package, are written as they are.
 */
final class Markup {
    private final StringBuilder out = new StringBuilder();

    /** Starts with trusted markup, such as a document type. */
    Markup(String prolog) {
        out.append(prolog);
    }

    /**
     * Writes an element whose content the given code writes.
     *
     * @param attributes names and values in turn
     */
    Markup element(String name, Runnable content, Object... attributes) {
        start(name, attributes).append('>');
        content.run();
        out.append("</").append(name).append('>');
        return this;
    }

    /** Writes an element that holds only text. */
    Markup leaf(String name, String text, Object... attributes) {
        return element(name, () -> text(text), attributes);
    }

    /** Writes an element without content: a void element of HTML, or any of SVG and XML. */
    Markup empty(String name, Object... attributes) {
        start(name, attributes).append("/>");
        return this;
    }

    Markup text(String text) {
        out.append(escape(text));
        return this;
    }

    /** Writes markup that is part of the program. */
    Markup trusted(String markup) {
        out.append(markup);
        return this;
    }

    private StringBuilder start(String name, Object... attributes) {
        out.append('<').append(name);
        for (int i = 0; i < attributes.length; i += 2) {
            String value =
                    attributes[i + 1] instanceof Double number
                            ? String.format(Locale.ROOT, "%.1f", number)
                            : escape(attributes[i + 1].toString());
            // A parser turns a literal line break or tab in an attribute into a space.
            out.append(' ').append(attributes[i]).append("=\"");
            out.append(value.replace("\n", "&#10;").replace("\t", "&#9;")).append('"');
        }
        return out;
    }

    private static String escape(String text) {
        return Text.clean(text)
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    @Override
    public String toString() {
        return out + "\n";
    }
}
