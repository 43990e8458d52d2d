package io.trireme.node.kubelet.volumecopy;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.node.http.PeerConnection;
import io.trireme.node.kubelet.volume.LocalVolumeDirectories;
import io.trireme.serving.TextReply;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The two ends of a volume's move between nodes: {@code GET /volumes/TASK} of the kubelet's server
 * returns a tar archive. The control plane decides on each request.
 */
public final class VolumeTransfer {
    private static final String PATH = "/volumes/";
    private static final int CHUNK_BYTES = 256 << 10;
    private static final List<String> TAR =
            List.of("tar", "--numeric-owner", "--xattrs", "--xattrs-include=*");

    private final VolumeRoutesClient servers;
    private final LocalVolumeDirectories volumes;
    private final PeerConnection.Tls tls;

    private interface Streams {
        void use(Process tar) throws IOException;
    }

    VolumeTransfer(
            VolumeRoutesClient servers, LocalVolumeDirectories volumes, PeerConnection.Tls tls) {
        this.servers = servers;
        this.volumes = volumes;
        this.tls = tls;
    }

    /**
     * @param node the caller, as its client certificate names it
     */
    public ApiReply send(ApiRequest request, String node) throws IOException, InterruptedException {
        Optional<VolumeWork.Assignment> allowed =
                servers.assignments().stream()
                        .filter(one ->
                                one.action() == VolumeWork.Action.SEND
                                        && request.path().equals(PATH + one.task())
                                        && one.peer().orElseThrow().name().equals(node))
                        .findFirst();
        if (allowed.isEmpty()) {
            return TextReply.of(403, "the control plane has not allowed this transfer");
        }
        Path directory;
        try {
            String volume = allowed.get().volume().name();
            volumes.awaitUnmounted(volume);
            directory = volumes.require(volume);
        } catch (IOException e) {
            return TextReply.of(409, e.getMessage());
        }
        return new ApiReply.Streaming(
                200,
                HttpHeaders.of("Content-Type", "application/x-tar"),
                sink ->
                        tar(
                                directory,
                                List.of("--create", "--format=posix", "--sparse", "."),
                                tar -> sink.transferFrom(tar.getInputStream())));
    }

    /** Fills an empty directory. */
    Path receive(VolumeWork.Assignment assignment, Path directory)
            throws IOException, InterruptedException {
        VolumeWork.Peer peer = assignment.peer().orElseThrow();
        var connection =
                new PeerConnection(tls, peer.name(), peer.address(), peer.port())
                        .open(PATH + assignment.task(), Duration.ofMinutes(5));
        if (connection.getResponseCode() != 200) {
            throw new IOException(
                    "node " + peer.name() + ": " + PeerConnection.readFailure(connection));
        }
        try (InputStream archive = connection.getInputStream()) {
            tar(
                    directory,
                    // Without the last option, tar would exit before the stream has proved whole.
                    List.of("--extract", "--same-owner", "--same-permissions", "--ignore-zeros"),
                    tar -> {
                        try (OutputStream input = tar.getOutputStream()) {
                            byte[] chunk = new byte[CHUNK_BYTES];
                            for (int count; (count = archive.read(chunk)) >= 0; ) {
                                if (Thread.currentThread().isInterrupted()) {
                                    throw new InterruptedIOException("the transfer was canceled");
                                }
                                input.write(chunk, 0, count);
                            }
                        }
                    });
        }
        return directory;
    }

    private static void tar(Path directory, List<String> arguments, Streams streams)
            throws IOException, InterruptedException {
        var command = new ArrayList<>(TAR);
        command.addAll(List.of("--file=-", "--blocking-factor=512", "--directory=" + directory));
        command.addAll(arguments);
        Process tar = new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
        try {
            streams.use(tar);
            if (tar.waitFor() != 0) {
                throw new IOException("tar failed; the agent's output has the reason");
            }
        } finally {
            tar.destroyForcibly();
        }
    }
}
