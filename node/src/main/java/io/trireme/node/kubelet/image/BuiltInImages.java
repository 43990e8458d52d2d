package io.trireme.node.kubelet.image;

import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/** The import of the {@link BusyboxImages} into containerd, which takes the place of their pull. */
public final class BuiltInImages {
    static final Set<String> NAMES = Set.of(BusyboxImages.BUSYBOX, BusyboxImages.PAUSE);

    private static final Logger log = LoggerFactory.getLogger(BuiltInImages.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ContainerRuntime runtime;
    private final Ctr ctr;
    private final Commands commands = new Commands();
    private final ReentrantLock lock = new ReentrantLock();

    public BuiltInImages(ContainerRuntime runtime) {
        this.runtime = runtime;
        this.ctr = new Ctr(runtime);
    }

    /**
     * Starts a sandbox, and imports the built-in sandbox image if the runtime asks for it. Only the
     * failure shows that, because containerd 2 does not report its sandbox image.
     */
    public String runSandbox(Cri.PodSandboxConfig config, String handler)
            throws InterruptedException {
        try {
            return runtime.runSandbox(config, handler);
        } catch (CriException e) {
            if (!e.description().contains(BusyboxImages.PAUSE)) {
                throw e;
            }
            var _ = require(BusyboxImages.PAUSE);
            return runtime.runSandbox(config, handler);
        }
    }

    /**
     * Returns the image, and imports it first if it is missing.
     *
     * @throws CriException if it cannot be built or imported
     */
    Cri.Image require(String name) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            if (runtime.findImage(name).isEmpty()) {
                importAll();
            }
            return ctr.awaitListed(name);
        } catch (IOException | CommandException | IllegalArgumentException e) {
            throw new CriException(
                    CriException.Kind.OTHER,
                    "Unknown",
                    "cannot build " + name + ": " + e.getMessage());
        } finally {
            lock.unlock();
        }
    }

    private void importAll() throws IOException, InterruptedException {
        String busybox =
                commands.execute(List.of("sh", "-c", "command -v busybox"), "", TIMEOUT)
                        .stdout()
                        .strip();
        if (busybox.isEmpty()) {
            throw new IOException("busybox is missing; on Debian: apt-get install busybox-static");
        }
        Path archive = Files.createTempFile("trireme-images-", ".tar");
        try {
            BusyboxImages.build(Path.of(busybox), archive);
            ctr.importArchive(out -> Files.copy(archive, out));
        } finally {
            Files.deleteIfExists(archive);
        }
        log.atInfo().addKeyValue("busybox", busybox).log("imported the built-in images");
    }
}
