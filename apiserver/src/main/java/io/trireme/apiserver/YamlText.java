package io.trireme.apiserver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.IndentedJson;
import io.trireme.api.codec.Json;

import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.emitter.Emitter;
import org.yaml.snakeyaml.events.DocumentEndEvent;
import org.yaml.snakeyaml.events.DocumentStartEvent;
import org.yaml.snakeyaml.events.ImplicitTuple;
import org.yaml.snakeyaml.events.MappingEndEvent;
import org.yaml.snakeyaml.events.MappingStartEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.events.SequenceEndEvent;
import org.yaml.snakeyaml.events.SequenceStartEvent;
import org.yaml.snakeyaml.events.StreamEndEvent;
import org.yaml.snakeyaml.events.StreamStartEvent;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.Writer;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Writes a tree as YAML, fields in name order, as Kubernetes does. Indentation can make a deeply
 * nested tree hundreds of times as large as its JSON, so such a tree is written in flow style.
 */
public final class YamlText {
    private final Resolver resolver = new Resolver();
    private final Emitter emitter;

    /** The style of all collections but the outermost, to which a list appends items. */
    private final FlowStyle nested;

    private YamlText(Writer out, FlowStyle nested) {
        var options = new DumperOptions();
        if (nested == FlowStyle.FLOW) {
            options.setWidth(Integer.MAX_VALUE);
        }
        this.emitter = new Emitter(out, options);
        this.nested = nested;
    }

    public static byte[] write(JsonNode tree) {
        return findIndented(tree)
                .or(() -> find(tree, FlowStyle.FLOW, Long.MAX_VALUE))
                .orElseThrow()
                .getBytes(UTF_8);
    }

    /** Returns the text in block style, unless its indentation is out of proportion. */
    public static Optional<String> findIndented(JsonNode tree) {
        long jsonBytes = Json.write(tree).length;
        return find(
                tree,
                FlowStyle.BLOCK,
                IndentedJson.INDENT_PER_BYTE * jsonBytes + IndentedJson.INDENT_RESERVE_BYTES);
    }

    private static Optional<String> find(JsonNode tree, FlowStyle nested, long charsMax) {
        var out = new BoundedText(charsMax);
        try {
            new YamlText(out, nested).document(tree);
            return Optional.of(out.text.toString());
        } catch (IOException _) {
            return Optional.empty(); // Only the limit fails a write.
        }
    }

    private void document(JsonNode tree) throws IOException {
        emitter.emit(new StreamStartEvent(null, null));
        emitter.emit(new DocumentStartEvent(null, null, false, null, null));
        value(tree, FlowStyle.BLOCK);
        emitter.emit(new DocumentEndEvent(null, null, false));
        emitter.emit(new StreamEndEvent(null, null));
    }

    private void value(JsonNode node, FlowStyle style) throws IOException {
        if (node.isObject()) {
            emitter.emit(new MappingStartEvent(null, null, true, null, null, style));
            for (String name : new TreeSet<>(node.propertyNames())) {
                text(name);
                value(node.get(name), nested);
            }
            emitter.emit(new MappingEndEvent(null, null));
        } else if (node.isArray()) {
            emitter.emit(new SequenceStartEvent(null, null, true, null, null, style));
            for (JsonNode item : node) {
                value(item, nested);
            }
            emitter.emit(new SequenceEndEvent(null, null));
        } else if (node.isNumber()) {
            scalar(
                    node.isIntegralNumber() ? node.asString() : Double.toString(node.asDouble()),
                    ScalarStyle.PLAIN);
        } else if (node.isNull() || node.isBoolean()) {
            scalar(node.isNull() ? "null" : node.asString(), ScalarStyle.PLAIN);
        } else {
            text(node.asString());
        }
    }

    /** Quotes as go-yaml does: double ones around what would not be read as a text. */
    private void text(String text) throws IOException {
        if (nested == FlowStyle.FLOW) {
            scalar(text, ScalarStyle.DOUBLE_QUOTED); // No other style escapes every line break.
        } else if (text.contains("\n")) {
            scalar(text, ScalarStyle.LITERAL);
        } else {
            boolean isText = resolver.resolve(NodeId.scalar, text, true).equals(Tag.STR);
            scalar(text, isText ? ScalarStyle.PLAIN : ScalarStyle.DOUBLE_QUOTED);
        }
    }

    private void scalar(String text, ScalarStyle style) throws IOException {
        emitter.emit(
                new ScalarEvent(
                        null, null, new ImplicitTuple(true, true), text, null, null, style));
    }

    /** A text that fails the write which would make it too long. */
    private static final class BoundedText extends Writer {
        private final StringBuilder text = new StringBuilder();
        private final long charsMax;

        private BoundedText(long charsMax) {
            this.charsMax = charsMax;
        }

        @Override
        public void write(char[] chars, int from, int length) throws IOException {
            if ((long) text.length() + length > charsMax) {
                throw new IOException("longer than " + charsMax + " characters");
            }
            text.append(chars, from, length);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
