package io.trireme.deploy.manual;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * The output of {@code trireme --help}: the commands, grouped by task. It is a text file so that
 * printing it loads no command, and so that a checkout can print it before the first build.
 */
public final class Overview {
    private Overview() {}

    /** A heading, and the names of the commands below it. */
    public record Group(String task, List<String> commands) {}

    public static String text() {
        return resource("help.txt");
    }

    public static List<Group> groups() {
        return Stream.of(text().split("\n\n"))
                .map(paragraph -> paragraph.lines().toList())
                .filter(lines -> lines.getFirst().endsWith(":"))
                .map(Overview::group)
                .toList();
    }

    private static Group group(List<String> lines) {
        return new Group(
                lines.getFirst().replace(":", ""),
                lines.stream().skip(1).map(line -> line.strip().split(" ", 2)[0]).toList());
    }

    static String resource(String name) {
        try (var in = Overview.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
