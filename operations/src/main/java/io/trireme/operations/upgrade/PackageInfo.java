package io.trireme.operations.upgrade;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;

import io.trireme.config.ConfigException;
import io.trireme.node.linux.Commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A package that has been verified. */
public record PackageInfo(PackageFormat format, String sha256, long bytes, Build build) {
    static final long BYTES_MAX = 1L << 30;

    /** A server's copy, the machine's copy, and two unpacked ones of up to 2.5 times the size. */
    private static final int COPIES = 7;

    /** The parts of a checkout that run its build. */
    private static final List<String> CHECKOUT =
            List.of(
                    "./trireme",
                    "./build",
                    "./deploy/packaging",
                    "./deploy/target/dist/lib",
                    "./deploy/target/dist/aot/server.aot");

    private static final List<String> UNPACKED =
            List.of("./trireme", "./bin", "./lib", "./runtime");
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /**
     * @param expected the SHA-256 that the operator gave
     * @throws ConfigException if the file is not a whole package of Trireme
     */
    public static PackageInfo verify(Path file, Optional<String> expected)
            throws IOException, InterruptedException {
        if (!Files.isRegularFile(file)) {
            throw new ConfigException(file + " does not exist, or is not a file");
        }
        long bytes = requireSize(file);
        String sha256 = sha256(file);
        if (expected.filter(one -> !one.strip().equalsIgnoreCase(sha256)).isPresent()) {
            throw new ConfigException(
                    "%s has the SHA-256 %s, not %s".formatted(file, sha256, expected.get()));
        }
        PackageFormat format =
                PackageFormat.find(file)
                        .orElseThrow(() ->
                                new ConfigException(file + " is not a .deb, an .rpm or a .tar.gz"));
        return new PackageInfo(
                format, sha256, bytes, format.findBuild(file).orElseThrow(() -> unknown(file)));
    }

    /**
     * Writes the build of a checkout or an unpacked package to a file, so that a later build in
     * that directory does not change the cluster.
     */
    public static PackageInfo pack(Path directory, Path file)
            throws IOException, InterruptedException {
        Path launcher = directory.toAbsolutePath().resolve("trireme");
        if (!Files.isExecutable(launcher)) {
            throw unknown(directory);
        }
        var commands = new Commands();
        var described =
                commands.execute(
                        List.of(launcher.toString(), "upgrade", "describe-build"), "", TIMEOUT);
        Build build = Build.parse(described.stdout()).orElseThrow(() -> unknown(directory));
        var tar =
                new ArrayList<>(
                        List.of("tar", "-cf", file.toString(), "-C", launcher.getParent() + "/"));
        (Files.exists(directory.resolve("runtime")) ? UNPACKED : CHECKOUT)
                .stream().filter(part -> Files.exists(directory.resolve(part))).forEach(tar::add);
        var packed = commands.execute(tar, "", TIMEOUT);
        if (packed.exitCode() != 0) {
            throw new IOException(Commands.failure(tar, packed).getMessage());
        }
        return new PackageInfo(PackageFormat.TARBALL, sha256(file), requireSize(file), build);
    }

    private static long requireSize(Path file) throws IOException {
        long bytes = Files.size(file);
        if (bytes > BYTES_MAX) {
            throw new ConfigException("%s is larger than %d MiB".formatted(file, BYTES_MAX >> 20));
        }
        return bytes;
    }

    private static ConfigException unknown(Path path) {
        return new ConfigException(path + " holds no build of Trireme that can run this cluster");
    }

    public static String sha256(Path file) throws IOException {
        return MoreFiles.asByteSource(file).hash(Hashing.sha256()).toString();
    }

    /** Whether a text is a digest, and therefore safe as a file's name. */
    public static boolean isSha256(String text) {
        return text.matches("[0-9a-f]{64}");
    }

    /** The free space that a machine needs for a package of that size. */
    public static long neededMib(long bytes) {
        return Math.ceilDiv(COPIES * bytes, 1 << 20);
    }

    /** Such as "a .deb for arm64". */
    String kind() {
        return format.noun() + " for " + build.architecture();
    }
}
