package io.trireme.operations.check;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecurityContextBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.trireme.client.ObjectKey;
import io.trireme.client.json.ObjectCodec;
import io.trireme.config.pki.DurableFile;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.v1.Cri;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A worker's pods. Its credentials cannot create pods or run commands in them, so these are static
 * pods, and commands go to the machine's containerd.
 */
final class ManifestPods implements CheckPods {
    private static final String NAMESPACE = "kube-system";
    private static final long NOBODY = 65534;

    private final Path directory;
    private final ContainerRuntime runtime;
    private final String runName;
    private final Timeouts timeouts;
    private final List<Path> manifests = new ArrayList<>();
    private final ReentrantLock lock = new ReentrantLock();
    private boolean closed;

    ManifestPods(Path directory, ContainerRuntime runtime, String runName, Timeouts timeouts) {
        this.directory = directory;
        this.runtime = runtime;
        this.runName = runName;
        this.timeouts = timeouts;
    }

    @Override
    public void prepare() throws IOException {
        Files.createDirectories(directory);
    }

    /**
     * The file's name is the same in every run, so a run replaces the pods of one that was killed.
     */
    @Override
    public ObjectKey create(Pod pod) throws IOException {
        var metadata = pod.getMetadata();
        Path file = directory.resolve("trireme-check-" + metadata.getName() + ".json");
        metadata.setName(runName + "-" + metadata.getName());
        metadata.setNamespace(NAMESPACE);
        restrict(pod);
        lock.lock();
        try {
            if (closed) {
                throw new IOException("the check was interrupted");
            }
            manifests.add(file);
            DurableFile.write(file, ObjectCodec.write(pod), true);
        } finally {
            lock.unlock();
        }
        return new ObjectKey(NAMESPACE, metadata.getName() + "-" + pod.getSpec().getNodeName());
    }

    /**
     * A worker cannot label a namespace, so its mirror pods must pass any default of Pod Security.
     */
    static void restrict(Pod pod) {
        var context =
                new SecurityContextBuilder()
                        .withRunAsNonRoot(true)
                        .withRunAsUser(NOBODY)
                        .withAllowPrivilegeEscalation(false)
                        .withNewCapabilities()
                        .withDrop("ALL")
                        .endCapabilities()
                        .withNewSeccompProfile()
                        .withType("RuntimeDefault")
                        .endSeccompProfile()
                        .build();
        pod.getSpec().getContainers().forEach(container -> container.setSecurityContext(context));
    }

    @Override
    public Optional<Service> expose(ObjectKey pod) {
        return Optional.empty();
    }

    /**
     * A node cannot read Events. containerd 1 names its sandbox image, and containerd 2 pins it.
     */
    @Override
    public Optional<String> findObstacle(ObjectKey pod) throws InterruptedException {
        Optional<String> image = runtime.findSandboxImage();
        boolean present =
                image.isPresent()
                        ? runtime.findImage(image.get()).isPresent()
                        : runtime.images().stream().anyMatch(Cri.Image::getPinned)
                                || !runtime.sandboxes(Map.of()).isEmpty();
        return present
                ? Optional.empty()
                : Optional.of("containerd does not have its sandbox image " + image.orElse(""));
    }

    @Override
    public boolean usesKubeletPort() {
        return false;
    }

    @Override
    public String exec(Pod pod, List<String> command) throws IOException, InterruptedException {
        String id =
                pod.getStatus()
                        .getContainerStatuses()
                        .getFirst()
                        .getContainerID()
                        .replaceFirst(".*://", "");
        var response = runtime.execSync(id, command, timeouts.call());
        if (response.getExitCode() != 0) {
            throw new IOException("the probes exited with code " + response.getExitCode());
        }
        return response.getStdout().toStringUtf8();
    }

    @Override
    public void close() throws IOException {
        lock.lock();
        try {
            closed = true;
            for (Path file : manifests) {
                Files.deleteIfExists(file);
            }
        } finally {
            lock.unlock();
        }
    }
}
