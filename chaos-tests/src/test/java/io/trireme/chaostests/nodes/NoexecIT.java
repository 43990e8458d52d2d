package io.trireme.chaostests.nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.TriremeScript;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** A package's server on a host whose data and temporary directories are mounted noexec. */
@Tag("chaos")
@Tag("root")
final class NoexecIT {
    /** The server exits with the PID namespace. */
    private static final String SERVE =
            """
            mount -t tmpfs -o noexec,X-mount.mkdir tmpfs "$0/data"
            export TRIREME_JAVA_OPTIONS=-Djava.io.tmpdir=$0/data
            "$0/tree/bin/trireme" up --servers=1 --nodes=0 --port=0 --wait=5m --dir="$0/data/cluster" >&2
            grep -ohE '/.*lib(rocksdb|netty).*[.]so' /proc/[0-9]*/maps | sort -u
            """;

    @Test
    void serverLoadsItsNativeLibrariesFromThePackage(@TempDir Path directory) throws Exception {
        Path checkout = TriremeScript.require().script().getParent();
        Programs.HOST.output(
                checkout + "/deploy/packaging/package.sh",
                checkout + "/deploy/target/dist",
                directory + "/tree",
                "tree");

        List<Path> loaded =
                Programs.HOST
                        .output(
                                "unshare",
                                "--pid",
                                "--kill-child",
                                "--mount-proc",
                                "bash",
                                "-ec",
                                SERVE,
                                directory.toString())
                        .lines()
                        .map(Path::of)
                        .toList();

        assertEquals(3, loaded.size(), loaded::toString);
        Path packaged = directory.toRealPath().resolve("tree/lib/native");
        assertTrue(loaded.stream().allMatch(file -> file.startsWith(packaged)), loaded::toString);
    }
}
