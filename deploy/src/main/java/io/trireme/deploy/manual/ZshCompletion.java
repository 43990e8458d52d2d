package io.trireme.deploy.manual;

import picocli.CommandLine.Model.CommandSpec;

import java.util.ArrayList;
import java.util.stream.Collectors;

/** The completion file {@code _trireme} for zsh, with one function for each command. */
public final class ZshCompletion {
    private ZshCompletion() {}

    public static String of(CommandSpec root) {
        return Commands.tree(root)
                .map(ZshCompletion::function)
                .collect(
                        Collectors.joining(
                                "\n", "#compdef trireme\n\n", "\n" + name(root) + " \"$@\"\n"));
    }

    private static String function(CommandSpec command) {
        var words = new ArrayList<String>();
        for (var option : Commands.options(command)) {
            String help = Commands.text(option.description()).replaceAll("[\\[\\]:\\\\]", "\\\\$0");
            String values =
                    option.completionCandidates() == null
                            ? "_files"
                            : "(" + String.join(" ", option.completionCandidates()) + ")";
            for (String name : option.names()) {
                String repeated = option.isMultiValue() ? "*" : "";
                words.add(
                        quoted(
                                option.arity().max() == 0
                                        ? "%s[%s]".formatted(name, help)
                                        : "%s%s=[%s]:value:%s"
                                                .formatted(repeated, name, help, values)));
            }
        }
        var children = Commands.children(command);
        String dispatch = "";
        if (children.isEmpty()) {
            words.add("'*:argument:_files'");
        } else {
            String names =
                    children.stream().map(CommandSpec::name).collect(Collectors.joining(" "));
            words.add(quoted("1:command:(" + names + ")"));
            words.add("'*::argument:->below'");
            dispatch =
                    "  [[ $state == below ]] && (( $+functions[%1$s_$line[1]] )) && %1$s_$line[1]\n"
                            .formatted(name(command));
        }
        return "%s() {\n  local context state state_descr line\n  local -A opt_args\n  _arguments %s && return\n%s}\n"
                .formatted(name(command), String.join(" \\\n    ", words), dispatch);
    }

    private static String name(CommandSpec command) {
        return "__" + command.qualifiedName("_");
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
