package io.trireme.deploy.kubelet;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.trireme.node.cri.CriException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The removal of containers whose task containerd created but never started. */
@Timeout(180)
@Tag("root")
final class LeakedTaskIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);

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

        var running = Set.of(containerd.sandboxId(), neighbour, again);
        await().atMost(LIMIT).until(() -> tasks("RUNNING"), running::equals);
        assertEquals(Set.of(), tasks("CREATED"));
    }

    @Test
    void sandboxIsRemovedWithSeveralOfThem() throws Exception {
        leakTask("first");
        leakTask("second");

        containerd.runtime().stopSandbox(containerd.sandboxId());
        containerd.runtime().removeSandbox(containerd.sandboxId());

        assertEquals(List.of(), containerd.runtime().sandboxes(Map.of()));
        assertEquals("", containerd.ctr(0, "containers", "list", "--quiet"));
        assertEquals("", containerd.ctr(0, "tasks", "list", "--quiet"));
    }

    /**
     * Leaves what a start that is canceled at the wrong moment does: an exited container with a
     * created task. ctr gives up between the task's creation and its start when it cannot write the
     * pid file.
     */
    private String leakTask(String name) throws Exception {
        String id = containerd.create(name, "sleep 3600");
        String pidFile = "--pid-file=" + directory.resolve("missing/pid");
        containerd.ctr(1, "tasks", "start", "--detach", "--null-io", pidFile, id);
        assertThrows(CriException.class, () -> containerd.runtime().startContainer(id));
        await().atMost(LIMIT).until(() -> tasks("CREATED").contains(id));
        return id;
    }

    private Set<String> tasks(String status) throws Exception {
        return containerd
                .ctr(0, "tasks", "list")
                .lines()
                .filter(line -> line.strip().endsWith(status))
                .map(line -> line.split(" ", 2)[0])
                .collect(Collectors.toSet());
    }
}
