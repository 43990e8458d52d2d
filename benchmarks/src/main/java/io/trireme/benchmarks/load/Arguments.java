package io.trireme.benchmarks.load;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A benchmark's arguments, each {@code name=value} with a default. */
public record Arguments(SortedMap<String, String> values) {
    private static final String FOLDER = "folder";

    public Arguments {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    /**
     * Every benchmark knows {@code folder=} too, on the disk to measure; by default the temporary
     * one.
     *
     * @throws BadArgumentException if one is given that has no default
     */
    public static Arguments parse(String[] given, Map<String, String> defaults) {
        var values = new TreeMap<>(defaults);
        values.put(FOLDER, System.getProperty("java.io.tmpdir"));
        for (String argument : given) {
            String[] words = argument.split("=", 2);
            if (words.length != 2 || values.replace(words[0], words[1]) == null) {
                throw new BadArgumentException(argument + " is not one of " + values.keySet());
            }
        }
        return new Arguments(values);
    }

    /**
     * @throws BadArgumentException if it is no number from 1 to two thousand millions
     */
    public int count(String name) {
        return parseCount(name, 1);
    }

    /**
     * The same, where 0 leaves something out.
     *
     * @throws BadArgumentException if it is no number from 0 to two thousand millions
     */
    public int countOrNone(String name) {
        return parseCount(name, 0);
    }

    /**
     * @throws BadArgumentException if the value is no number, or less than the minimum
     */
    private int parseCount(String name, int min) {
        String value = values.get(name);
        int count;
        try {
            count = Integer.parseInt(value);
        } catch (NumberFormatException _) {
            throw new BadArgumentException(
                    name + "=" + value + " is not a whole number up to " + Integer.MAX_VALUE);
        }
        if (count < min) {
            throw new BadArgumentException(name + " must be at least " + min);
        }
        return count;
    }

    /**
     * Constants of an enum, in its order, from their names in lower case with commas in between.
     *
     * @throws BadArgumentException if one is not known
     */
    public <E extends Enum<E>> Set<E> some(String name, Class<E> type) {
        return Arrays.stream(values.get(name).split(","))
                .map(one -> constant(name, one, type))
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(type)));
    }

    private static <E extends Enum<E>> E constant(String name, String value, Class<E> type) {
        return EnumSet.allOf(type).stream()
                .filter(constant -> constant.name().equalsIgnoreCase(value))
                .findFirst()
                .orElseThrow(() ->
                        new BadArgumentException(
                                name + "=" + value + " is not one of " + all(type)));
    }

    /** The value that selects every constant in {@link #some}. */
    public static <E extends Enum<E>> String all(Class<E> type) {
        return EnumSet.allOf(type).stream()
                .map(constant -> constant.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(","));
    }

    /**
     * The directory of {@code folder=}, which is created unless it exists.
     *
     * @throws BadArgumentException if that fails
     */
    public Path folder() {
        String path = values.get(FOLDER);
        try {
            return Files.createDirectories(Path.of(path));
        } catch (IOException e) {
            String reason =
                    switch (e) {
                        case FileAlreadyExistsException file -> file.getFile() + " is a file";
                        case AccessDeniedException _ -> "permission denied";
                        default -> e.getMessage();
                    };
            throw new BadArgumentException("cannot create the directory " + path + ": " + reason);
        }
    }
}
