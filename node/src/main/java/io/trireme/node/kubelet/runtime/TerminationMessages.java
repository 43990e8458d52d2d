package io.trireme.node.kubelet.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.logs.ContainerLogs;
import io.trireme.node.kubelet.pod.RuntimeLabels;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** The message that an exited container left in its termination log, or else in its output. */
final class TerminationMessages {
    private static final int FILE_BYTES_MAX = 4096;
    private static final int LOG_BYTES_MAX = 2048;
    private static final int LOG_LINES_MAX = 80;

    private TerminationMessages() {}

    static Cri.ContainerStatus addTo(Cri.ContainerStatus status) {
        if (status.getState() != Cri.ContainerState.CONTAINER_EXITED) {
            return status;
        }
        String message = read(status);
        if (message.isEmpty()) {
            return status;
        }
        String prefix = status.getMessage().isEmpty() ? "" : status.getMessage() + ": ";
        return status.toBuilder().setMessage(prefix + message).build();
    }

    private static String read(Cri.ContainerStatus status) {
        String containerPath = status.getAnnotationsOrDefault(RuntimeLabels.MESSAGE_PATH, "");
        try {
            for (var mount : status.getMountsList()) {
                if (mount.getContainerPath().equals(containerPath)) {
                    String written = tail(Path.of(mount.getHostPath()));
                    if (!written.isEmpty()) {
                        return written;
                    }
                }
            }
            String policy = status.getAnnotationsOrDefault(RuntimeLabels.MESSAGE_POLICY, "");
            Path log = Path.of(status.getLogPath());
            boolean fromLog = policy.equals("FallbackToLogsOnError") && status.getExitCode() != 0;
            return fromLog && Files.isRegularFile(log)
                    ? ContainerLogs.tail(log, LOG_LINES_MAX, LOG_BYTES_MAX)
                    : "";
        } catch (IOException | UncheckedIOException e) {
            return "Error on reading termination message: " + e.getMessage();
        }
    }

    /** The path can be a user's volume, so a symbolic link or a pipe is not read. */
    private static String tail(Path file) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return "";
        }
        try (var channel = FileChannel.open(file, LinkOption.NOFOLLOW_LINKS)) {
            channel.position(Math.max(0, channel.size() - FILE_BYTES_MAX));
            return new String(Channels.newInputStream(channel).readNBytes(FILE_BYTES_MAX), UTF_8);
        }
    }
}
