package io.trireme.operations.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.node.linux.Commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Small packages with the layout of the real ones. Their runtime prints the build's id. */
public record TestPackages(Path directory) {
    /** Writes an installation. */
    public static Path tree(Path tree, String id) throws IOException {
        write(
                tree.resolve("bin/trireme"),
                Files.readString(Path.of("../deploy/packaging/trireme")));
        Files.createSymbolicLink(tree.resolve("trireme"), Path.of("bin/trireme"));
        write(
                tree.resolve("lib/launch.sh"),
                Files.readString(Path.of("../deploy/packaging/launch.sh")));
        write(tree.resolve("lib/build.properties"), Build.own(id).properties());
        write(tree.resolve("runtime/bin/java"), "#!/bin/sh\necho " + id + "\n");
        for (String service : List.of("server", "agent")) {
            write(
                    tree.resolve("share/systemd/trireme-" + service + ".service"),
                    service + " of " + id + "\n");
        }
        var noise = new byte[100_000];
        new Random(1).nextBytes(noise);
        Files.write(tree.resolve("lib/z.jar"), noise);
        return tree;
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        assertTrue(Files.writeString(file, text).toFile().setExecutable(true, false));
    }

    public Path create(PackageFormat format, String id) throws IOException, InterruptedException {
        return create(format, id, "");
    }

    /**
     * @param edit a command that changes {@code root} just before it is packed
     */
    Path create(PackageFormat format, String id, String edit)
            throws IOException, InterruptedException {
        Path work = Files.createTempDirectory(directory, "a package ");
        var _ = tree(work.resolve("root/opt/trireme"), id);
        String script =
                switch (format) {
                    case DEB ->
                            """
                            mkdir -m 755 root/DEBIAN
                            printf '%%s\\n' 'Package: trireme' 'Version: 1' 'Architecture: all' 'Maintainer: a' \
                              'Description: a' >root/DEBIAN/control
                            (cd root && find opt -type f -exec md5sum {} + >DEBIAN/md5sums)
                            %s
                            dpkg-deb -Zgzip --build root package\
                            """;
                    case RPM ->
                            """
                            %s
                            top=$(mktemp -d) && trap 'rm -rf "$top"' EXIT && cp -a root "$top"
                            printf '%%s\\n' 'Name: trireme' 'Version: 1' 'Release: 1' 'Summary: a' 'License: a' 'AutoReqProv: no' \
                              '%%description' '%%install' 'cp -a %%{_topdir}/root/. %%{buildroot}' '%%files' /opt/trireme >"$top/spec"
                            rpmbuild -bb --quiet -D "_topdir $top" -D '__os_install_post %%{nil}' "$top/spec"
                            mv "$top"/RPMS/*/*.rpm package\
                            """;
                    case TARBALL -> "%s\ntar -C root/opt -czf package trireme";
                };
        var result =
                new Commands()
                        .execute(
                                List.of(
                                        "sh",
                                        "-ec",
                                        "cd \"$0\"\n" + script.formatted(edit),
                                        work.toString()),
                                "",
                                Duration.ofMinutes(1));
        assertEquals(
                0, result.exitCode(), () -> "this needs dpkg, rpm and cpio: " + result.stderr());
        return work.resolve("package");
    }
}
