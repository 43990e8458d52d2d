package io.trireme.deploy.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import io.trireme.common.io.Durable;
import io.trireme.config.ConfigException;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The kubeconfig of a container, as a file and optionally over HTTP. It exists only while the
 * control plane is ready, so clients wait for it. Every user may read the file, because a job
 * rarely has the user ID of its service.
 */
final class ContainerKubeconfig implements AutoCloseable {
    /** kubectl drops comments, so a file into which it has merged other clusters is kept. */
    private static final String HEADER = "# Trireme's container deletes this file when it stops.\n";

    private final Path file;
    private Optional<HttpServer> http = Optional.empty();

    private ContainerKubeconfig(Path file) {
        this.file = file;
    }

    /**
     * Deletes the file of a container that was killed.
     *
     * @throws ConfigException if the file cannot be written, or is somebody else's
     */
    static ContainerKubeconfig prepare(Path file) throws IOException {
        if (Files.exists(file) && !isOurs(file)) {
            throw new ConfigException(
                    file
                            + " exists, and is not a kubeconfig as this image writes it; remove it, or set TRIREME_KUBECONFIG to another file");
        }
        requireWritable(file.getParent(), "the kubeconfig");
        Files.deleteIfExists(file);
        return new ContainerKubeconfig(file);
    }

    static void requireWritable(Path directory, String purpose) {
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new ConfigException(
                    "cannot write %s to %s; mount a directory there that the container's user may write to"
                            .formatted(purpose, directory));
        }
    }

    private static boolean isOurs(Path file) throws IOException {
        return Files.isRegularFile(file)
                && Files.isReadable(file)
                && Files.readString(file, ISO_8859_1).startsWith(HEADER);
    }

    void publish(String text, Optional<InetSocketAddress> address) throws IOException {
        if (address.isPresent()) {
            http = Optional.of(serve(text.getBytes(UTF_8), address.get()));
        }
        Durable.write(file, HEADER + text);
    }

    private static HttpServer serve(byte[] body, InetSocketAddress address) throws IOException {
        HttpServer server;
        try {
            server = HttpServer.create(address, 0);
        } catch (BindException e) {
            throw new IOException(
                    "cannot listen on TRIREME_KUBECONFIG_PORT "
                            + address.getPort()
                            + ": "
                            + e.getMessage(),
                    e);
        }
        server.createContext(
                "/kubeconfig",
                exchange -> {
                    try (exchange) {
                        exchange.sendResponseHeaders(200, body.length);
                        exchange.getResponseBody().write(body);
                    }
                });
        server.start();
        return server;
    }

    @Override
    public void close() throws IOException {
        http.ifPresent(server -> server.stop(0));
        if (isOurs(file)) {
            Files.delete(file);
        }
    }
}
