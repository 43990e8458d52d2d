package io.trireme.deploy.command.setup;

import io.trireme.api.codec.YamlTabs;
import io.trireme.api.codec.YamlTrees;
import io.trireme.api.status.ApiStatusException;
import io.trireme.common.text.TextFiles;
import io.trireme.config.ConfigException;

import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The option {@code --options}. Values keep their spelling, so {@code name: 010} is not 8. */
final class OptionsFile {
    private static final String FLAG = "--options";
    private static final int SIZE_MAX_BYTES = 1 << 20;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = FLAG,
            paramLabel = "FILE",
            description =
                    "a YAML file whose keys are this command's options, without the dashes; the command line overrides it, and adds to its lists")
    private Path file;

    /**
     * Parses the command line again, with the file's options. Call it before reading any option.
     */
    void apply() throws IOException {
        Path source = file;
        if (source == null) {
            return;
        }
        CommandLine root = spec.root().commandLine();
        var arguments = new ArrayList<>(root.getParseResult().expandedArgs());
        try {
            arguments.addAll(1, read().stream().flatMap(this::arguments).toList());
            var _ = root.parseArgs(arguments.toArray(String[]::new));
        } catch (ParameterException | ApiStatusException | YAMLException | ConfigException e) {
            throw new ConfigException("the options file " + source + ": " + e.getMessage(), e);
        }
    }

    private List<NodeTuple> read() throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) > SIZE_MAX_BYTES) {
            throw new ConfigException(
                    Files.exists(file) ? "it is not a file of at most 1 MiB" : "it does not exist");
        }
        String text = TextFiles.read(file);
        // This parser's errors quote no line, which might hold a token.
        if (YamlTrees.parseAll(text, (_, _) -> {}).size() > 1) {
            throw new ConfigException(YamlTrees.SECOND_DOCUMENT);
        }
        for (Node document : new Yaml().composeAll(new StringReader(YamlTabs.toSpaces(text)))) {
            if (document instanceof MappingNode mapping && !mapping.getValue().isEmpty()) {
                return mapping.getValue();
            }
        }
        // After a failed template, a plain `init` would create a cluster on every machine.
        throw new ConfigException("it has no options");
    }

    private Stream<String> arguments(NodeTuple entry) {
        String key = text(entry.getKeyNode(), "a key");
        String flag = "--" + key;
        Node value = entry.getValueNode();
        OptionSpec option = spec.optionsMap().get(flag);
        if (option == null || option.usageHelp() || option.versionHelp() || flag.equals(FLAG)) {
            throw wrong(
                    entry.getKeyNode(),
                    "\"%s\" is not an option of `%s`; a key of server.yaml belongs below `set:`"
                            .formatted(key, spec.qualifiedName()));
        }
        if (!option.isMultiValue()
                && spec.commandLine().getParseResult().hasMatchedOption(option)) {
            return Stream.empty();
        }
        if (option.arity().max() == 0) {
            return switch (text(value, key).toLowerCase(Locale.ROOT)) {
                case "true", "yes" -> Stream.of(flag);
                case "false", "no" -> Stream.empty();
                default -> throw wrong(value, key + " must be true or false");
            };
        }
        Stream<String> values =
                switch (value) {
                    case MappingNode map when option.typeInfo().isMap() ->
                            map.getValue().stream().map(OptionsFile::setting);
                    case SequenceNode list when option.isMultiValue() -> items(list, key);
                    default -> Stream.of(text(value, key));
                };
        return values.map(one -> flag + "=" + one);
    }

    private static String setting(NodeTuple entry) {
        String key = text(entry.getKeyNode(), "a key");
        return key
                + "="
                + (entry.getValueNode() instanceof SequenceNode list
                        ? items(list, key).collect(Collectors.joining(","))
                        : text(entry.getValueNode(), key));
    }

    private static Stream<String> items(SequenceNode list, String key) {
        return list.getValue().stream().map(item -> text(item, "an item of " + key));
    }

    private static String text(Node node, String subject) {
        if (node instanceof ScalarNode scalar && !scalar.getTag().equals(Tag.NULL)) {
            return scalar.getValue();
        }
        throw wrong(node, subject + " must have one value");
    }

    private static ConfigException wrong(Node node, String problem) {
        return new ConfigException("line " + (node.getStartMark().getLine() + 1) + ": " + problem);
    }
}
