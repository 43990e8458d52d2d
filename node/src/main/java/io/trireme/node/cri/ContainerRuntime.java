package io.trireme.node.cri;

import io.trireme.node.cri.v1.Cri;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The container runtime. Every method throws {@link CriException} when the call fails. Stopping or
 * removing something that does not exist succeeds.
 */
public interface ContainerRuntime {
    Cri.VersionResponse version() throws InterruptedException;

    Cri.StatusResponse status() throws InterruptedException;

    /** The runtime's cgroup driver; empty before containerd 2.0, which does not report it. */
    Optional<Cri.CgroupDriver> findCgroupDriver() throws InterruptedException;

    /** Whether containerd's configuration turns CDI off, as that of 1.7 does by default. */
    boolean isCdiDisabled() throws InterruptedException;

    /** Creates and starts a sandbox, and returns its id. */
    String runSandbox(Cri.PodSandboxConfig config, String handler) throws InterruptedException;

    void stopSandbox(String id) throws InterruptedException;

    void removeSandbox(String id) throws InterruptedException;

    Optional<Cri.PodSandboxStatus> findSandbox(String id) throws InterruptedException;

    List<Cri.PodSandbox> sandboxes(Map<String, String> labels) throws InterruptedException;

    /** Omits the sandboxes of finished pods, of which a node can have thousands. */
    List<Cri.PodSandbox> readySandboxes() throws InterruptedException;

    /** Creates a container, and returns its id. */
    String createContainer(
            String sandboxId, Cri.ContainerConfig config, Cri.PodSandboxConfig sandboxConfig)
            throws InterruptedException;

    void startContainer(String id) throws InterruptedException;

    /** Sends the stop signal, and SIGKILL after the grace period. Returns when it has exited. */
    void stopContainer(String id, Duration gracePeriod) throws InterruptedException;

    void removeContainer(String id) throws InterruptedException;

    Optional<Cri.ContainerStatus> findContainer(String id) throws InterruptedException;

    List<Cri.Container> containers(Map<String, String> labels) throws InterruptedException;

    void updateResources(String id, Cri.LinuxContainerResources resources)
            throws InterruptedException;

    /** The usage of all containers. A container that is not running has no CPU and memory. */
    List<Cri.ContainerStats> containerStats() throws InterruptedException;

    /** The file systems that hold images, with the space that images use on each. */
    List<Cri.FilesystemUsage> imageFileSystems() throws InterruptedException;

    void reopenLog(String containerId) throws InterruptedException;

    /** Runs a command to its end. A timeout is {@link CriException.Kind#DEADLINE_EXCEEDED}. */
    Cri.ExecSyncResponse execSync(String containerId, List<String> command, Duration timeout)
            throws InterruptedException;

    /** Returns a single-use URL of the runtime's streaming server. */
    String exec(Cri.ExecRequest request) throws InterruptedException;

    /** Returns a single-use URL of the runtime's streaming server. */
    String attach(Cri.AttachRequest request) throws InterruptedException;

    /** Returns a single-use URL of the runtime's streaming server. */
    String portForward(Cri.PortForwardRequest request) throws InterruptedException;

    /**
     * Reports container events until the stream ends. containerd has them from 1.7 on; earlier
     * versions fail with {@link CriException.Kind#UNIMPLEMENTED}.
     */
    void followEvents(Consumer<Cri.ContainerEventResponse> listener) throws InterruptedException;

    /** The socket, for containerd's own client: CRI cannot import an image. */
    Path socket();

    List<Cri.Image> images() throws InterruptedException;

    Optional<Cri.Image> findImage(String reference) throws InterruptedException;

    /** The image of sandboxes, if the runtime reports it as containerd 1.x does. */
    Optional<String> findSandboxImage() throws InterruptedException;

    /** The directory in which containerd looks for {@code hosts.toml} files, if it does. */
    Optional<Path> findRegistryDirectory() throws InterruptedException;

    void removeImage(String id) throws InterruptedException;

    /** Pulls an image, and returns its id or digest. */
    String pullImage(Cri.PullImageRequest request) throws InterruptedException;
}
