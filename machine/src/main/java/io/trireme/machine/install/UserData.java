package io.trireme.machine.install;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The copies of a secrets file or a join token that an unattended installation leaves behind. */
record UserData(List<Path> files) {
    private static final List<String> DIRECTORIES =
            List.of("var/lib/cloud", "run/cloud-init", "etc/trireme-setup");
    private static final int SIZE_MAX_BYTES = 16 << 20;
    private static final Pattern SECRET =
            Pattern.compile(
                    "trireme-secrets-\\d\\.[\\w-]{64,}+(\\.[0-9a-f]{64})?"
                            + "|[a-z0-9]{6}\\.[a-z0-9]{16}\\.[0-9a-f]{64}(\\.[0-9a-f]{32})?");

    static UserData find(MachineFiles machine) throws IOException {
        var found = new ArrayList<Path>();
        for (String name : DIRECTORIES) {
            Path directory = machine.root().resolve(name);
            if (Files.isDirectory(directory)) {
                try (var walk = Files.walk(directory.toRealPath())) {
                    for (Path file : walk.sorted().toList()) {
                        if (hasSecret(file)) {
                            found.add(file);
                        }
                    }
                }
            }
        }
        return new UserData(found);
    }

    private static boolean hasSecret(Path file) throws IOException {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                && Files.size(file) <= SIZE_MAX_BYTES
                && SECRET.matcher(Files.readString(file, ISO_8859_1)).find();
    }

    /**
     * Overwrites each secret with as many other characters, which keeps cloud-init's cache valid.
     * Without its cache, cloud-init may take the next boot for a new machine's first.
     */
    void erase(Consumer<String> progress) throws IOException {
        for (Path file : files) {
            String erased =
                    SECRET.matcher(Files.readString(file, ISO_8859_1))
                            .replaceAll(secret -> "x".repeat(secret.group().length()));
            try {
                Files.writeString(
                        file,
                        erased,
                        ISO_8859_1,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.SYNC);
            } catch (FileSystemException e) {
                // A seed may be read-only, and the rest of the machine must still be cleaned.
                progress.accept("warning: a secret stays in " + e.getMessage());
            }
        }
    }
}
