package io.trireme.deploy.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.CollectionNode;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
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

    public static ConfigText read(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        boolean utf16 = bytes.length > 1 && (bytes[0] & 0xfe) == 0xfe;
        return new ConfigText(
                file,
                new String(bytes, utf16 ? StandardCharsets.UTF_16 : UTF_8).replace("\uFEFF", ""));
    }

    /** A text as a YAML scalar. */
    public static String scalar(String value) {
        return PLAIN.matcher(value).matches()
                ? value
                : JsonMapper.shared().writeValueAsString(value);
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
                .map(
                        old ->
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
                .map(
                        old -> {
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
        try {
            // A space for each tab keeps the positions.
            return Optional.ofNullable(
                    new Yaml().compose(new StringReader(text.replace('\t', ' '))));
        } catch (YAMLException e) {
            throw new ConfigException(file + " is not YAML: " + e.getMessage(), e);
        }
    }

    private static Optional<NodeTuple> find(Node parent, String key) {
        return parent instanceof MappingNode mapping
                ? mapping.getValue().stream()
                        .filter(
                                entry ->
                                        entry.getKeyNode() instanceof ScalarNode name
                                                && name.getValue().equals(key))
                        .findFirst()
                : Optional.empty();
    }

    /** The parser's end of a block collection lies behind the comments that follow it. */
    private int end(Node node) {
        return switch (node) {
            case CollectionNode<?> flow when flow.getFlowStyle() == FlowStyle.FLOW ->
                    offset(node.getEndMark());
            case MappingNode mapping -> end(mapping.getValue().getLast().getValueNode());
            case SequenceNode sequence -> end(sequence.getValue().getLast());
            default -> offset(node.getEndMark());
        };
    }

    private int offset(Mark mark) {
        return text.offsetByCodePoints(0, mark.getIndex());
    }

    private ConfigText splice(int start, int end, String replacement) {
        return new ConfigText(file, text.substring(0, start) + replacement + text.substring(end));
    }
}
