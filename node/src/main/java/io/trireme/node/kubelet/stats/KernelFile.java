package io.trireme.node.kubelet.stats;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** The text of a file in {@code /proc} or a cgroup. Such a file can vanish at any moment. */
record KernelFile(String text) {
    private static final Pattern SPACES = Pattern.compile(" +");

    /** Empty if the file cannot be read: its cgroup is gone, or the kernel lacks the feature. */
    static Optional<KernelFile> find(Path file) {
        try {
            return Optional.of(new KernelFile(Files.readString(file)));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** The file's only number; empty for a missing file and for {@code max}. */
    static OptionalLong findNumber(Path file) {
        return find(file).map(found -> number(found.text().strip())).orElse(OptionalLong.empty());
    }

    /** The numbers of a file, or none if it is missing. */
    static Map<String, Long> numbersOf(Path file) {
        return find(file).map(KernelFile::numbers).orElse(Map.of());
    }

    static OptionalLong number(String word) {
        try {
            return OptionalLong.of(Long.parseLong(word));
        } catch (NumberFormatException _) {
            return OptionalLong.empty();
        }
    }

    static String[] words(String line) {
        return SPACES.split(line.strip(), -1);
    }

    /** The lines that begin with a name and a number. */
    Map<String, Long> numbers() {
        var numbers = new HashMap<String, Long>();
        text.lines()
                .map(line -> SPACES.split(line, 3))
                .filter(words -> words.length >= 2)
                .forEach(words -> number(words[1]).ifPresent(n -> numbers.put(words[0], n)));
        return numbers;
    }
}
