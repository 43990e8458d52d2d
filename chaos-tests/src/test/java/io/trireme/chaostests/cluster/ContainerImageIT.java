package io.trireme.chaostests.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The archive of {@code ./trireme package image} under containerd. */
@Tag("root")
@Tag("image")
final class ContainerImageIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private static Path archive() {
        String file = System.getProperty("image.archive");
        assertNotNull(file, "run ./trireme package image, and pass its file as -Dimage.archive");
        return Path.of(file);
    }

    @Test
    void serviceIsReachedByNameAndStopsCleanly() throws Exception {
        try (var runner = ImageRunner.open(archive())) {
            var container =
                    runner.startContainer(
                            "service",
                            List.of(
                                    "--env=TRIREME_SERVER=https://" + ImageRunner.HOST + ":6443",
                                    "--env=TRIREME_KUBECONFIG_PORT=8080",
                                    // The JVM then refuses to start with an invalid AOT cache.
                                    "--env=JAVA_TOOL_OPTIONS=-XX:AOTMode=on"));
            ImageRunner.awaitReady(container);
            assertUnprivileged(runner, 65532);

            String left =
                    runner.shell(
                            """
                            export HOME=/run KUBECONFIG=/run/kubeconfig no_proxy='*' NO_PROXY='*'
                            curl -fsS -o $KUBECONFIG http://%s:8080/kubeconfig
                            {
                              kubectl create namespace shop
                              kubectl -n shop create deployment web --image=web --replicas=3
                              kubectl -n shop rollout status deployment web
                              kubectl -n shop create token default >/dev/null
                                          kubectl delete namespace shop
                            } >&2
                            kubectl get nodes,pods --all-namespaces -o name
                            """
                                    .formatted(ImageRunner.HOST));
            assertEquals("node/node-1\nnode/node-2\nnode/node-3\n", left);
            runner.shell(
                    """
                    ctr tasks exec --exec-id=licenses service sh -c 'cat /usr/share/doc/libc6/copyright \\
                      /opt/trireme/NOTICE.md /opt/trireme/runtime/legal/java.base/LICENSE /opt/trireme/share/licenses/ratis*/*'
                    """);

            runner.shell("ctr tasks kill service");
            container.await(LIMIT).requireSuccess();
        }
    }

    @Test
    void anyUserNeedsOnlyAWritableTmp() throws Exception {
        try (var runner = ImageRunner.open(archive())) {
            Result readOnly =
                    runner.startContainer("read-only", List.of("--read-only")).await(LIMIT);
            assertEquals(78, readOnly.exit(), readOnly::describe);
            assertTrue(
                    readOnly.err().contains("cannot write the cluster's data to /tmp"),
                    readOnly::describe);

            runner.shell("mkdir /run/volume; mount -t tmpfs -o noexec tmpfs /run/volume");
            // Before containerd 1.7, only `exec` can choose the user.
            runner.startContainer(
                            "other",
                            List.of(
                                    "--detach",
                                    "--rm=false",
                                    "--read-only",
                                    "--env=TRIREME_NODES=1",
                                    "--mount=type=bind,src=/run/volume,dst=/tmp,options=rbind:rw:noexec"),
                            "sleep",
                            "600")
                    .await(LIMIT)
                    .requireSuccess();
            var process =
                    runner.start(
                            List.of(
                                    "ctr tasks exec --exec-id=main --user=4711:4711 other java @/opt/trireme/jvm.options io.trireme.deploy.embedded.ContainerMain"
                                            .split(" ")));
            ImageRunner.awaitReady(process);
            assertUnprivileged(runner, 4711);
            assertEquals(
                    "node/node-1\n",
                    runner.shell(
                            "HOME=/run kubectl --kubeconfig=/run/volume/kubeconfig get nodes -o name"));

            runner.controlPlane().destroy();
            process.await(LIMIT).requireSuccess();
            assertEquals("", runner.shell("ls -A /run/volume"));
        }
    }

    private static void assertUnprivileged(ImageRunner runner, int user) throws IOException {
        String status =
                Files.readString(Path.of("/proc/" + runner.controlPlane().pid() + "/status"));
        assertTrue(status.contains("Uid:\t" + user + "\t"), status);
        assertTrue(status.contains("CapPrm:\t0000000000000000"), status);
    }
}
