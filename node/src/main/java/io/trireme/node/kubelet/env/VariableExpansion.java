package io.trireme.node.kubelet.env;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Kubernetes' {@code $(VAR)} syntax in variables, commands, arguments and subPathExpr. */
public final class VariableExpansion {
    /** Linux never passes more to a process. Nested references can grow beyond any heap. */
    private static final int CHARACTERS_MAX = 6 << 20;

    private VariableExpansion() {}

    /** Expands a command or its arguments. */
    public static List<String> expandAll(List<String> words, Map<String, String> variables) {
        var expanded = new ArrayList<String>();
        long length = 0;
        for (String word : words) {
            expanded.add(expand(word, variables));
            length += expanded.getLast().length();
            requireFits(length);
        }
        return expanded;
    }

    /**
     * @throws ContainerConfigException if no process could be given so many characters
     */
    static void requireFits(long characters) {
        if (characters > CHARACTERS_MAX) {
            throw new ContainerConfigException(
                    "the container's arguments or environment exceed Linux's limit of 6 MiB");
        }
    }

    /** Replaces known variables and leaves unknown ones as written. {@code $$} is one dollar. */
    public static String expand(String text, Map<String, String> variables) {
        return expandWith(text, name -> Optional.ofNullable(variables.get(name)));
    }

    /** Like {@link #expand}, with a function that is called once for each reference. */
    public static String expandWith(String text, Function<String, Optional<String>> lookup) {
        var result = new StringBuilder();
        int lastClose = text.lastIndexOf(')');
        int at = 0;
        while (at < text.length()) {
            if (text.startsWith("$$", at)) {
                result.append('$');
                at += 2;
            } else if (text.startsWith("$(", at) && at < lastClose) {
                int close = text.indexOf(')', at);
                String written = text.substring(at, close + 1);
                result.append(lookup.apply(text.substring(at + 2, close)).orElse(written));
                requireFits(result.length());
                at = close + 1;
            } else {
                result.append(text.charAt(at++));
            }
        }
        return result.toString();
    }
}
