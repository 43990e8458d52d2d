package io.trireme.deploy.kubelet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.trireme.node.cri.CriException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The removal of containers whose task containerd created but never started. */
@Timeout(180)
final class LeakedTaskIT {
    private final EventLoopGroup eventLoops =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    @TempDir Path directory;
    private TestContainerd containerd;

    @BeforeEach
    void start() throws Exception {
        containerd = new TestContainerd(directory, eventLoops);
        containerd.startPod();
    }

    @AfterEach
    void stop() throws InterruptedException {
        try {
            containerd.close();
        } finally {
            eventLoops.shutdownGracefully(0, 2, TimeUnit.SECONDS).await();
        }
    }

    @Test
    void containerIsRemovedAndCanStartAgain() throws Exception {
        String neighbour = containerd.run("neighbour", "sleep 3600");

        containerd.runtime().removeContainer(leakTask("main"));
        String again = containerd.run("main", "sleep 3600");

        assertEquals(Set.of(containerd.sandboxId(), neighbour, again), tasks("RUNNING"));
        assertEquals(Set.of(), tasks("CREATED"));
    }

    @Test
    void sandboxIsRemovedWithSeveralOfThem() throws Exception {
        leakTask("first");
        leakTask("second");

        containerd.runtime().stopSandbox(containerd.sandboxId());
        containerd.runtime().removeSandbox(containerd.sandboxId());

        assertEquals(List.of(), containerd.runtime().sandboxes(Map.of()));
        assertEquals("", containerd.ctr("containers", "list", "--quiet"));
        assertEquals("", containerd.ctr("tasks", "list", "--quiet"));
    }

    /**
     * Leaves what a start that is canceled at the wrong moment does: an exited container with a
     * created task. ctr gives up between the task's creation and its start when it cannot write the
     * pid file.
     */
    private String leakTask(String name) throws Exception {
        String id = containerd.create(name, "sleep 3600");
        String pidFile = "--pid-file=" + directory.resolve("missing/pid");
        String output = containerd.ctr("tasks", "start", "--detach", "--null-io", pidFile, id);
        assertThrows(CriException.class, () -> containerd.runtime().startContainer(id));
        assertTrue(tasks("CREATED").contains(id), output);
        return id;
    }

    private Set<String> tasks(String status) throws Exception {
        return containerd
                .ctr("tasks", "list")
                .lines()
                .filter(line -> line.strip().endsWith(status))
                .map(line -> line.split(" ", 2)[0])
                .collect(Collectors.toSet());
    }
}
