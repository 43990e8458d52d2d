package io.trireme.deploy;

import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;

import picocli.CommandLine;

import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The names that the build on the class path offers to users, one a line. */
final class Surface {
    private Surface() {}

    /**
     * Writes the lists of a release: {@code CHECKOUT OUT TYPE...}, with its jars on the class path.
     */
    public static void main(String[] args) throws IOException {
        Path checkout = Path.of(args[0]);
        Path out = Path.of(args[1]);
        Files.write(out.resolve("java-api.txt"), javaApi(List.of(args).subList(2, args.length)));
        Files.write(out.resolve("commands.txt"), commands());
        Files.write(out.resolve("keys.txt"), configurationKeys(checkout));
        Files.write(out.resolve("artifacts.txt"), artifacts(checkout));
    }

    /**
     * The public types among these and in their signatures, each with its supertypes and members.
     */
    static SortedSet<String> javaApi(Collection<String> names) {
        var pending = new ArrayDeque<Class<?>>();
        for (String name : names) {
            try {
                pending.add(Class.forName(name, false, Surface.class.getClassLoader()));
            } catch (ClassNotFoundException _) {
                // It gets no line, so a comparison reports it.
            }
        }
        var lines = new TreeSet<String>();
        var seen = new HashSet<Class<?>>();
        while (!pending.isEmpty()) {
            Class<?> type = pending.remove();
            if (type.getName().startsWith("io.trireme.")
                    && Modifier.isPublic(type.getModifiers())
                    && seen.add(type)) {
                lines.add(type.getName());
                members(type, pending).forEach(member -> lines.add(type.getName() + " " + member));
            }
        }
        return lines;
    }

    private static List<String> members(Class<?> type, Collection<Class<?>> mentioned) {
        var members = new ArrayList<String>();
        mentioned.addAll(List.of(type.getClasses()));
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .filter(parent ->
                        parent != Object.class
                                && parent != Record.class
                                && Modifier.isPublic(parent.getModifiers()))
                .forEach(parent -> members.add("is " + parent.getName()));
        for (var field : type.getFields()) {
            members.add(field.getName() + ": " + field.getType().getTypeName());
        }
        for (var constructor : type.getConstructors()) {
            members.add("new" + parameters(constructor, mentioned));
        }
        for (var method : type.getMethods()) {
            if (method.getDeclaringClass().getName().startsWith("io.trireme.")
                    && !List.of("equals", "hashCode", "toString").contains(method.getName())) {
                mentioned.add(method.getReturnType());
                members.add(
                        (Modifier.isStatic(method.getModifiers()) ? "static " : "")
                                + method.getName()
                                + parameters(method, mentioned)
                                + ": "
                                + method.getReturnType().getTypeName());
            }
        }
        return members;
    }

    private static String parameters(Executable executable, Collection<Class<?>> mentioned) {
        mentioned.addAll(List.of(executable.getParameterTypes()));
        return Stream.of(executable.getParameterTypes())
                .map(Class::getTypeName)
                .collect(Collectors.joining(", ", "(", ")"));
    }

    static SortedSet<String> commands() {
        var lines = new TreeSet<String>();
        addCommand("trireme", Trireme.commandLine(), lines);
        return lines;
    }

    private static void addCommand(String name, CommandLine command, SortedSet<String> lines) {
        lines.add(name);
        command.getCommandSpec()
                .optionsMap()
                .keySet()
                .forEach(flag -> lines.add(name + " " + flag));
        command.getSubcommands()
                .forEach((word, below) -> addCommand(name + " " + word, below, lines));
    }

    /** The error for an unknown key ends with a list of all keys that were read. */
    static SortedSet<String> configurationKeys(Path checkout) {
        try {
            ServerConfig.load(
                    checkout.resolve("deploy/three-nodes/server.yaml"),
                    List.of("--cluster-id=test", "--no-such-key=1"));
        } catch (ConfigException e) {
            return new TreeSet<>(
                    List.of(e.getMessage().replaceFirst(".*known keys are ", "").split(", ")));
        }
        throw new AssertionError("an unknown key was accepted");
    }

    static SortedSet<String> artifacts(Path checkout) throws IOException {
        String parent = Files.readString(checkout.resolve("pom.xml"));
        String group = elements(parent, "groupId").getFirst() + ":";
        var lines = new TreeSet<>(List.of(group + elements(parent, "artifactId").getFirst()));
        for (String module : elements(parent, "module")) {
            // The first is the parent's.
            lines.add(
                    group
                            + elements(
                                            Files.readString(
                                                    checkout.resolve(module).resolve("pom.xml")),
                                            "artifactId")
                                    .get(1));
        }
        return lines;
    }

    private static List<String> elements(String xml, String name) {
        return Pattern.compile("<" + name + ">([^<]+)<")
                .matcher(xml)
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
