package io.trireme.operations.upgrade;

import io.trireme.config.ConfigException;
import io.trireme.node.linux.Commands;
import io.trireme.operations.TaskFailedException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The kinds of packages. Each is read with the programs that a machine of its kind has. */
public enum PackageFormat {
    DEB(
            "a .deb",
            "deb",
            "dpkg-deb tar",
            "dpkg-deb --fsys-tarfile \"$1\" | read_with tar -xOf - ./opt/trireme/lib/$2",
            """
            dpkg-deb --raw-extract "$1" root
            (cd root && md5sum --quiet --check DEBIAN/md5sums >&2)
            mv root/opt/trireme tree\
            """),
    RPM(
            "an .rpm",
            "rpm",
            "rpm rpm2cpio cpio",
            """
            rpm --checksig --nosignature "$1" >&2
            rpm2cpio "$1" | read_with cpio -i --to-stdout ./opt/trireme/lib/$2\
            """,
            """
            rpm2cpio "$1" | cpio -idm --quiet './opt/trireme/*'
            mv opt/trireme tree\
            """),
    TARBALL(
            "a tarball",
            "tar.gz",
            "gzip tar",
            "gzip -dc \"$1\" | read_with tar -xOf - --wildcards --no-wildcards-match-slash \"*/lib/$2\"",
            """
            mkdir tree
            tar -xf "$1" -C tree --no-same-owner --no-same-permissions --strip-components=1\
            """);

    /** The whole stream is read, since the checksum is at its end. A missing file is no error. */
    private static final String PRELUDE =
            """
            set -eo pipefail
            umask 022
            read_with() { "$@" 2>/dev/null || true; cat >/dev/null; }
            """;

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final int OUTPUT_BYTES_MAX = 1 << 16;

    private final String noun;
    private final String extension;
    private final String programs;
    private final String describe;
    private final String unpack;

    PackageFormat(String noun, String extension, String programs, String describe, String unpack) {
        this.noun = noun;
        this.extension = extension;
        this.programs = programs;
        this.describe = describe;
        this.unpack = unpack;
    }

    /** Recognizes a file by its first bytes. */
    static Optional<PackageFormat> find(Path file) throws IOException {
        String head;
        try (var in = Files.newInputStream(file)) {
            head = HexFormat.of().formatHex(in.readNBytes(4));
        }
        return Optional.ofNullable(
                switch (head) {
                    case "213c6172" -> DEB;
                    case "edabeedb" -> RPM;
                    default -> head.startsWith("1f8b") ? TARBALL : null;
                });
    }

    String noun() {
        return noun;
    }

    public String extension() {
        return extension;
    }

    /**
     * Reads a whole package, and writes nothing.
     *
     * @throws ConfigException if it is damaged
     */
    Optional<Build> findBuild(Path file) throws IOException, InterruptedException {
        for (String program : programs.split(" ", -1)) {
            if (run("command -v \"$1\"", program).exitCode() != 0) {
                throw new ConfigException(
                        "%s is %s, and this machine has no %s to read it"
                                .formatted(file, noun, program));
            }
        }
        var result = run(describe, file.toAbsolutePath().toString(), Build.FILE);
        if (result.exitCode() != 0) {
            throw new ConfigException(file + " is cut off or altered: " + reason(result));
        }
        return Build.parse(result.stdout());
    }

    /** Unpacks into an empty directory, and returns the installation in it. */
    public Path unpack(Path file, Path directory) throws IOException, InterruptedException {
        var result =
                run("cd \"$2\"\n" + unpack, file.toAbsolutePath().toString(), directory.toString());
        if (result.exitCode() != 0) {
            throw new TaskFailedException("cannot unpack the package: " + reason(result));
        }
        return directory.resolve("tree");
    }

    private static Commands.Result run(String script, String... arguments)
            throws InterruptedException {
        return new Commands(
                        List.of("bash", "-c", PRELUDE + script, "bash"), Map.of(), OUTPUT_BYTES_MAX)
                .execute(List.of(arguments), "", TIMEOUT);
    }

    private static String reason(Commands.Result result) {
        return result.stderr().strip().lines().findFirst().orElse("exit code " + result.exitCode());
    }
}
