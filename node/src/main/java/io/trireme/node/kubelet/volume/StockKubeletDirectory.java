package io.trireme.node.kubelet.volume;

import io.trireme.node.kubelet.csi.CsiPlugin;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The path {@code /var/lib/kubelet}, which the manifests of CSI drivers hard-code. It becomes a
 * symlink to this kubelet's directory when a pod first mounts something below it.
 */
record StockKubeletDirectory(Path stock, Path own) {
    static final Path PATH = Path.of("/var/lib/kubelet");

    /**
     * Creates the link if the host path is below it. It replaces only an empty directory, such as
     * {@code kubeadm reset} leaves. The lock keeps one pod from deleting the link of another.
     */
    synchronized void linkFor(String hostPath) throws IOException {
        if (!isBelow(hostPath) || isLinked()) {
            return;
        }
        if (Files.isDirectory(stock, LinkOption.NOFOLLOW_LINKS)) {
            try {
                Files.delete(stock);
            } catch (FileSystemException _) {
                // It has files or is a mount point. A plugin's pod gets an Event about it.
                return;
            }
        }
        try {
            Files.createSymbolicLink(stock, own);
        } catch (FileAlreadyExistsException _) {
            // It is another kubelet's link.
        }
    }

    void unlink() throws IOException {
        if (Files.isSymbolicLink(stock) && Files.readSymbolicLink(stock).equals(own)) {
            Files.delete(stock);
        }
    }

    /** Whether the host path is a registration directory that this kubelet does not scan. */
    boolean isForeignRegistry(String hostPath) throws IOException {
        return Stream.of("/plugins_registry/", "/device-plugins/")
                        .anyMatch(registry -> (hostPath + "/").startsWith(stock + registry))
                && !isLinked();
    }

    private boolean isBelow(String hostPath) {
        return (hostPath + "/").startsWith(stock + "/");
    }

    private boolean isLinked() throws IOException {
        return Files.exists(stock) && Files.isSameFile(stock, own);
    }

    /**
     * Returns the kubelet's directory as a driver's container has it mounted. The endpoint that the
     * driver registered shows for which of the two paths it is configured.
     */
    Path seenBy(CsiPlugin plugin) throws IOException {
        return !plugin.socket().path().startsWith(own) && isLinked() ? stock : own;
    }
}
