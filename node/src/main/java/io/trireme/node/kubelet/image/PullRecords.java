package io.trireme.node.kubelet.image;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;

import io.trireme.client.json.MalformedObjectException;
import io.trireme.client.json.ObjectCodec;
import io.trireme.common.io.Durable;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.RuntimeLabels;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The node's {@link ImageGrants}, kept in a file and in step with the runtime's images. Any thread
 * may call it.
 */
public final class PullRecords {
    private static final Logger log = LoggerFactory.getLogger(PullRecords.class);
    private static final Duration SYNC_PERIOD = Duration.ofSeconds(30);

    /** A call that may add an image to the runtime. */
    @FunctionalInterface
    interface Pull<T, E extends Exception> {
        T run() throws E, InterruptedException;
    }

    private final Path file;
    private final ContainerRuntime runtime;
    private final boolean ranPods;
    private final Multiset<String> running = ConcurrentHashMultiset.create();
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by the lock. They are loaded at the first use, when the runtime responds.
    private Optional<ImageGrants> loaded = Optional.empty();
    private byte[] saved = new byte[0];

    /**
     * @param ranPods whether an earlier agent ran pods here, whose pulls the file may lack
     */
    public PullRecords(Path kubeletDirectory, ContainerRuntime runtime, boolean ranPods) {
        this.file = kubeletDirectory.resolve("image-pulls.json");
        this.runtime = runtime;
        this.ranPods = ranPods;
    }

    /** Whether the image has one of these grants, or needs none. */
    boolean admits(Cri.Image image, List<String> grants) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            return grants().admits(image, grants);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Records the images that an operator has preloaded, so that they stay open after a restart.
     * Returns the time until the next call.
     */
    public Duration sync() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            settle();
            saveOrLog();
            return SYNC_PERIOD;
        } finally {
            lock.unlock();
        }
    }

    void grant(Cri.Image image, List<String> grants) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            if (!grants().hasAll(image, grants)) {
                settle();
                grants().add(image.getId(), grants);
                saveOrLog();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Runs a pull whose image must not pass for a preloaded one, even if the agent dies meanwhile.
     * No pod may use that image until the caller grants it.
     */
    <T, E extends Exception> T restrict(ImageReference image, Pull<T, E> pull)
            throws E, InterruptedException {
        String repository = ImageGrants.repositoryOf(image);
        begin(repository);
        try {
            return pull.run();
        } finally {
            running.remove(repository);
            end();
        }
    }

    private void begin(String repository) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            settle();
            grants().pulling().add(repository);
            save();
            running.add(repository);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot record the pull in " + file + ": " + e, e);
        } finally {
            lock.unlock();
        }
    }

    private void end() throws InterruptedException {
        try {
            var _ = sync();
        } catch (CriException e) {
            log.atInfo()
                    .addKeyValue("reason", e.getMessage())
                    .log("cannot list images after a pull; the next sync will record its result");
        }
    }

    private void settle() throws InterruptedException {
        // Read first: a pull that ends during the list may add an image that the list lacks.
        var unfinished = List.copyOf(running.elementSet());
        grants().settle(runtime.images(), unfinished);
    }

    private ImageGrants grants() throws InterruptedException {
        if (loaded.isEmpty()) {
            ImageGrants grants = read();
            List<Cri.Image> images = runtime.images();
            if (ranPods) {
                addUnrecordedPulls(grants, images);
            }
            grants.settle(images, List.of());
            loaded = Optional.of(grants);
            saveOrLog();
        }
        return loaded.get();
    }

    private ImageGrants read() {
        try {
            saved = Files.readAllBytes(file);
            return ObjectCodec.read(saved, ImageGrants.class);
        } catch (NoSuchFileException _) {
            return ImageGrants.empty();
        } catch (IOException | MalformedObjectException e) {
            log.atWarn()
                    .addKeyValue("file", file)
                    .setCause(e)
                    .log("rebuilding the record of image pulls");
            return ImageGrants.empty();
        }
    }

    /**
     * Leaves each pulled image without a record to the namespaces that have a container of it. The
     * agent of 0.4.0 may have pulled it with a pod's Secret, also during a rollback. A pull leaves
     * a repository digest, and an import does not.
     */
    private void addUnrecordedPulls(ImageGrants grants, List<Cri.Image> images)
            throws InterruptedException {
        List<Cri.Container> containers = runtime.containers(Map.of());
        for (Cri.Image image : images) {
            if (!grants.images().containsKey(image.getId())
                    && image.getRepoDigestsCount() > 0
                    && !image.getPinned()) {
                grants.add(
                        image.getId(),
                        containers.stream()
                                .filter(one -> ImageGrants.isNamed(image, one.getImageRef()))
                                .map(one -> one.getLabelsOrDefault(RuntimeLabels.POD_NAMESPACE, ""))
                                .map(ImageGrants::ofNamespace)
                                .toList());
            }
        }
    }

    /** A file that is out of date admits fewer pods, so a full disk need not stop a start. */
    private void saveOrLog() {
        try {
            save();
        } catch (IOException e) {
            log.atWarn()
                    .addKeyValue("file", file)
                    .setCause(e)
                    .log("cannot save the record of image pulls");
        }
    }

    private void save() throws IOException {
        byte[] content = ObjectCodec.write(loaded.orElseThrow());
        if (!Arrays.equals(content, saved)) {
            Durable.write(
                    file,
                    content,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
            saved = content;
        }
    }
}
