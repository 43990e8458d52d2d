package io.trireme.node.network;

import io.trireme.node.linux.Commands;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Commands for one run of {@code ip} or {@code bridge}. One that fails does not stop the others.
 */
final class Batch {
    private final List<String> program;
    private final List<String> lines = new ArrayList<>();

    Batch(String... program) {
        this.program = List.of(program);
    }

    void add(String line) {
        lines.add(line);
    }

    /** Adds a command for each of the items that is not among the excluded ones. */
    <T> void addEach(Collection<T> items, Collection<T> excluded, Function<T, String> command) {
        var skipped = new HashSet<>(excluded);
        items.stream().filter(item -> !skipped.contains(item)).map(command).forEach(lines::add);
    }

    /** Reports the commands once they have succeeded. Starts no program if there are none. */
    void run(Commands commands, Consumer<String> changes) throws InterruptedException {
        if (!lines.isEmpty()) {
            var argv = new ArrayList<>(program);
            argv.addAll(List.of("-force", "-batch", "-"));
            commands.run(argv, String.join("\n", lines) + "\n");
            lines.forEach(changes);
        }
    }
}
