package io.trireme.deploy.command.backup;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

import java.util.List;

/** An object as kubectl names it: {@code KIND NAME} or {@code KIND/NAME}. Both may be empty. */
record KindAndName(String kind, String name) {
    static KindAndName of(CommandSpec spec, List<String> arguments) {
        if (arguments.isEmpty()) {
            return new KindAndName("", "");
        }
        List<String> words = List.of(String.join("/", arguments).split("/", -1));
        if (words.size() > 2 || words.contains("")) {
            throw new ParameterException(
                    spec.commandLine(),
                    "expected KIND NAME, not \"" + String.join(" ", arguments) + '"');
        }
        return new KindAndName(words.getFirst(), words.size() == 2 ? words.getLast() : "");
    }
}
