package io.trireme.machine.host.upgrade;

import io.trireme.common.io.Durable;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.node.linux.Commands;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.upgrade.PackageFormat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Unpacked builds in a directory. One that has its final name is complete.
 *
 * @param prefix of their names
 * @param links the directories whose links keep builds from being deleted
 */
record Builds(Path directory, String prefix, List<Path> links) {
    private static final int DIGITS = 12;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    Path of(String sha256) {
        return directory.resolve(prefix + sha256.substring(0, DIGITS));
    }

    /**
     * @throws TaskFailedException if the package is damaged, or its build does not run here
     */
    void unpack(Path file, PackageFormat format, String sha256)
            throws IOException, InterruptedException {
        Path scratch = scratch();
        PrivateFolder.make(scratch);
        try {
            Path tree = format.unpack(file, scratch);
            requireRuns(tree);
            try (var files = Files.walk(tree)) {
                for (Path one : files.filter(path -> !Files.isSymbolicLink(path)).toList()) {
                    Durable.sync(one);
                }
            }
            Durable.replace(tree, of(sha256));
        } finally {
            PrivateFolder.delete(scratch);
        }
    }

    private static void requireRuns(Path tree) throws IOException, InterruptedException {
        var result =
                new Commands()
                        .execute(
                                List.of(
                                        "env",
                                        "-u",
                                        "TRIREME_LOG_FILE",
                                        tree + "/trireme",
                                        "--version"),
                                "",
                                TIMEOUT);
        if (result.exitCode() != 0) {
            throw new TaskFailedException(
                    "the new build does not run on this machine: " + result.stderr().strip());
        }
    }

    /** Deletes the builds that no link names and no process runs. */
    void deleteUnused() throws IOException {
        if (Files.exists(scratch())) {
            PrivateFolder.delete(scratch());
        }
        var used = new StringBuilder();
        for (Path parent : links) {
            for (Path link : list(parent)) {
                used.append(Files.isSymbolicLink(link) ? Files.readSymbolicLink(link) : "")
                        .append('\n');
            }
        }
        ProcessHandle.allProcesses()
                .forEach(one -> used.append(one.info().commandLine().orElse("")));
        for (Path build : list(directory)) {
            String name = build.getFileName().toString();
            if (name.startsWith(prefix) && used.indexOf(name) < 0) {
                // A build that is half deleted must not have its name.
                PrivateFolder.delete(Files.move(build, scratch()));
            }
        }
    }

    private Path scratch() {
        return directory.resolve("." + prefix + "tmp");
    }

    private static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (var files = Files.list(directory)) {
            return files.toList();
        }
    }

    /** Atomically points a link at a build, or removes it. */
    static void link(Path link, Optional<Path> build) throws IOException {
        if (build.isPresent()) {
            Path next = link.resolveSibling("." + link.getFileName() + ".new");
            Files.deleteIfExists(next);
            boolean beside = build.get().getParent().equals(link.getParent());
            Files.createSymbolicLink(next, beside ? build.get().getFileName() : build.get());
            Files.move(next, link, StandardCopyOption.ATOMIC_MOVE);
        } else if (!Files.deleteIfExists(link)) {
            return;
        }
        Durable.sync(link.getParent());
    }
}
