package io.trireme.config;

import io.trireme.api.codec.YamlTrees;
import io.trireme.common.text.TextFiles;

import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.nodes.CollectionNode;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Pattern;

/**
 * The text of a configuration file, for edits that keep comments, order and other keys.
 *
 * @param file names the text in errors
 */
public record ConfigText(Path file, String text) {
    private static final Pattern PLAIN =
            Pattern.compile("[A-Za-z0-9/]([A-Za-z0-9._/:=-]*[A-Za-z0-9])?");

    /** The numbers and booleans that YAML reads as they are written, unlike 010, 1:30 or off. */
    private static final Pattern CANONICAL = Pattern.compile("true|false|0|[1-9][0-9]*");

    public static ConfigText read(Path file) throws IOException {
        return new ConfigText(file, TextFiles.read(file));
    }

    /** A text as a YAML scalar. */
    public static String scalar(String value) {
        boolean plain =
                PLAIN.matcher(value).matches()
                        && new Resolver().resolve(NodeId.scalar, value, true).equals(Tag.STR);
        return plain || CANONICAL.matcher(value).matches()
                ? value
                : JsonMapper.shared().writeValueAsString(value);
    }

    /** A text as a YAML value: unchanged if it is exactly one list in brackets, else a scalar. */
    public static String value(String text) {
        try {
            return text.startsWith("[")
                            && new Yaml().compose(new StringReader(text))
                                    instanceof SequenceNode list
                            && list.getEndMark().getIndex() == text.codePointCount(0, text.length())
                    ? text
                    : scalar(text);
        } catch (YAMLException _) {
            return scalar(text);
        }
    }

    /** Replaces the value of a key, or of a key below another, if it exists. */
    public ConfigText replace(List<String> path, String value) {
        Optional<Node> node = root();
        for (String key : path) {
            node = node.flatMap(parent -> find(parent, key)).map(NodeTuple::getValueNode);
        }
        return node.map(found -> splice(offset(found.getStartMark()), end(found), scalar(value)))
                .orElse(this);
    }

    /** The top-level keys, each with its entry as written. */
    public SequencedMap<String, String> entries() {
        var entries = new LinkedHashMap<String, String>();
        if (root().orElse(null) instanceof MappingNode mapping) {
            for (NodeTuple entry : mapping.getValue()) {
                if (entry.getKeyNode() instanceof ScalarNode key) {
                    entries.put(
                            key.getValue(),
                            text.substring(offset(key.getStartMark()), end(entry.getValueNode())));
                }
            }
        }
        return entries;
    }

    /** Replaces the entry of a top-level key, or appends it. */
    public ConfigText put(String key, String entry) {
        return root().flatMap(root -> find(root, key))
                .map(old ->
                        splice(
                                offset(old.getKeyNode().getStartMark()),
                                end(old.getValueNode()),
                                entry))
                .orElseGet(() -> append(entry));
    }

    private ConfigText append(String entry) {
        String newline = text.contains("\r\n") ? "\r\n" : "\n";
        return new ConfigText(
                file,
                text + (text.isEmpty() || text.endsWith("\n") ? "" : newline) + entry + newline);
    }

    /** Removes a top-level key with the rest of its last line, if it exists. */
    public ConfigText remove(String key) {
        return root().flatMap(root -> find(root, key))
                .map(old -> {
                    int newline = text.indexOf('\n', end(old.getValueNode()));
                    return splice(
                            offset(old.getKeyNode().getStartMark()),
                            newline < 0 ? text.length() : newline + 1,
                            "");
                })
                .orElse(this);
    }

    /**
     * Reads the text as a server would.
     *
     * @throws ConfigException naming the key and what is wrong with it
     */
    public ServerConfig load() throws IOException {
        Path draft = Files.createTempFile("trireme-", ".yaml");
        try {
            return ServerConfig.load(Files.writeString(draft, text), List.of());
        } catch (ConfigException e) {
            throw new ConfigException(e.getMessage().replace(draft.toString(), file.toString()), e);
        } finally {
            Files.delete(draft);
        }
    }

    private Optional<Node> root() {
        // A space for each tab keeps the positions.
        String spaced = text.replace('\t', ' ');
        try {
            // The node of an alias has the position of its anchor.
            for (Event event : new Yaml().parse(new StringReader(spaced))) {
                if (event instanceof AliasEvent alias) {
                    throw new ConfigException(
                            "%s cannot be edited; replace the alias *%s in line %d with its value"
                                    .formatted(
                                            file,
                                            alias.getAnchor(),
                                            alias.getStartMark().getLine() + 1));
                }
            }
            return Optional.ofNullable(new Yaml().compose(new StringReader(spaced)));
        } catch (YAMLException e) {
            throw new ConfigException(file + " is not YAML: " + YamlTrees.describe(e));
        }
    }

    private static Optional<NodeTuple> find(Node parent, String key) {
        return parent instanceof MappingNode mapping
                ? mapping.getValue().stream()
                        .filter(entry ->
                                entry.getKeyNode() instanceof ScalarNode name
                                        && name.getValue().equals(key))
                        .findFirst()
                : Optional.empty();
    }

    /** The parser's end of a block lies behind the comments or line breaks that follow it. */
    private int end(Node node) {
        return switch (node) {
            case CollectionNode<?> flow when flow.getFlowStyle() == FlowStyle.FLOW ->
                    offset(node.getEndMark());
            case MappingNode mapping -> end(mapping.getValue().getLast().getValueNode());
            case SequenceNode sequence -> end(sequence.getValue().getLast());
            default -> text.substring(0, offset(node.getEndMark())).stripTrailing().length();
        };
    }

    private int offset(Mark mark) {
        return text.offsetByCodePoints(0, mark.getIndex());
    }

    private ConfigText splice(int start, int end, String replacement) {
        return new ConfigText(file, text.substring(0, start) + replacement + text.substring(end));
    }
}
