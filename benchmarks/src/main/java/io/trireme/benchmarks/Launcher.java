package io.trireme.benchmarks;

import io.trireme.benchmarks.load.BadArgumentException;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Arrays;

/** Runs a benchmark for {@code benchmarks/run}, and reports a bad argument in one line. */
public final class Launcher {
    private static final int BAD_ARGUMENT = 2;

    private Launcher() {}

    /** Takes the benchmark's class, relative to this package, and then its arguments. */
    public static void main(String[] arguments) throws Throwable {
        var benchmark = Class.forName(Launcher.class.getPackageName() + "." + arguments[0]);
        var main =
                MethodHandles.publicLookup()
                        .findStatic(
                                benchmark,
                                "main",
                                MethodType.methodType(void.class, String[].class));
        try {
            main.invoke(Arrays.copyOfRange(arguments, 1, arguments.length));
        } catch (BadArgumentException e) {
            System.err.println("benchmarks/run: " + e.getMessage());
            System.exit(BAD_ARGUMENT);
        }
    }
}
