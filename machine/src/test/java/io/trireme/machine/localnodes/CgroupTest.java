package io.trireme.machine.localnodes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Cgroup layouts that the test machine may not have, as ordinary directories. */
final class CgroupTest {
    @TempDir private Path mount;

    @Test
    void version1ClustersGoBelowTheCallerInEveryMountedHierarchy() throws IOException {
        for (String hierarchy : List.of("cpu,cpuacct", "systemd", "memory")) {
            Files.createFile(Files.createDirectory(mount.resolve(hierarchy)).resolve("tasks"));
        }
        Files.createDirectories(mount.resolve("cpu,cpuacct/user.slice/a:b"));

        var parent =
                Cgroup.parentForClusters(
                        mount,
                        List.of(
                                "4:cpu,cpuacct:/user.slice/a:b",
                                "3:rdma:/",
                                "2:memory:/docker/outside-the-mount",
                                "1:name=systemd:/",
                                "0::/user.slice"));

        assertEquals(
                List.of(
                        mount.resolve("cpu,cpuacct/user.slice/a:b"),
                        mount.resolve("memory"),
                        mount.resolve("systemd")),
                parent.directories());
    }

    @Test
    void version2ClustersGoBelowTheRootAndGetTheControllersThatPodsUse() throws IOException {
        Files.writeString(mount.resolve("cgroup.controllers"), "cpuset cpu io memory rdma pids\n");

        var parent = Cgroup.parentForClusters(mount, List.of("0::/user.slice/session-1.scope"));
        parent.delegateControllers();

        assertEquals(List.of(mount), parent.directories());
        assertEquals(
                "+cpuset +cpu +io +memory +pids",
                Files.readString(mount.resolve("cgroup.subtree_control")));
    }

    @Test
    void version2WithoutTheMemoryControllerIsRejected() throws IOException {
        Files.writeString(mount.resolve("cgroup.controllers"), "cpu pids\n");

        var error =
                assertThrows(IOException.class, new Cgroup(List.of(mount))::delegateControllers);

        assertTrue(error.getMessage().endsWith("lists [cpu, pids]"), error::getMessage);
    }
}
