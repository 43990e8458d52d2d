package io.trireme.node.kubelet.volume;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The main class of the JVM that {@link VolumeMountsIT} starts in a mount namespace. */
final class Scenarios {
    private Scenarios() {}

    /** Each public method of these classes is a scenario, except {@code close}. */
    static List<Method> all() {
        return Stream.of(
                        MountScenarios.class,
                        LocalVolumeScenarios.class,
                        CsiScenarios.class,
                        UnstagingScenarios.class)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method ->
                        method.getModifiers() == Modifier.PUBLIC
                                && !method.getName().equals("close"))
                .sorted(Comparator.comparing(Method::getName))
                .toList();
    }

    public static void main(String[] arguments) throws Exception {
        List<Method> all = all();
        for (Method scenario : all) {
            // The path of a Unix socket has at most 107 bytes.
            Path root = Files.createDirectory(Path.of(arguments[0], "" + all.indexOf(scenario)));
            var result = new StringWriter();
            try (var fixture =
                    (AutoCloseable)
                            scenario.getDeclaringClass()
                                    .getDeclaredConstructor(Path.class)
                                    .newInstance(root)) {
                scenario.invoke(fixture);
                result.append("passed");
            } catch (InvocationTargetException e) {
                e.getCause().printStackTrace(new PrintWriter(result));
            }
            Files.writeString(
                    Path.of(arguments[0], scenario.getName() + ".result"), result.toString());
        }
    }
}
