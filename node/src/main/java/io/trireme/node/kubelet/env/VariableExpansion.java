package io.trireme.node.kubelet.env;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Kubernetes' {@code $(VAR)} syntax in variables, commands, arguments and subPathExpr. */
public final class VariableExpansion {
    private VariableExpansion() {}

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
                at = close + 1;
            } else {
                result.append(text.charAt(at++));
            }
        }
        return result.toString();
    }
}
