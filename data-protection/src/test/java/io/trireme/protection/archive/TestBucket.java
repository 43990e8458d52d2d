package io.trireme.protection.archive;

import static org.awaitility.Awaitility.await;

import io.trireme.common.ports.FreePorts;
import io.trireme.config.ArchiveUrl;

import software.amazon.awssdk.services.s3.S3Client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;

/** A MinIO on loopback with one bucket, which has Object Lock and so keeps versions. */
public final class TestBucket implements AutoCloseable {
    private final Path root;
    private final int port;
    private final int consolePort;
    private Process process;

    public TestBucket(Path root, String password) throws IOException {
        var ports = new FreePorts(new Random());
        this.root = Files.createDirectories(root);
        this.port = ports.next();
        this.consolePort = ports.next();
        start(password);
        try (S3Client client = S3Clients.create(url(password))) {
            client.createBucket(
                    request -> request.bucket("backups").objectLockEnabledForBucket(true));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Starts it again after {@link #stop}. Only this password is valid then. */
    public void start(String password) throws IOException {
        var command =
                new ProcessBuilder(
                        "env",
                        "MINIO_ROOT_USER=trireme",
                        "MINIO_ROOT_PASSWORD=" + password,
                        "MINIO_UPDATE=off",
                        "MINIO_BROWSER=off",
                        "MINIO_CI_CD=1",
                        "HOME=" + root,
                        "minio",
                        "server",
                        "--address=127.0.0.1:" + port,
                        "--console-address=127.0.0.1:" + consolePort,
                        root.resolve("data").toString());
        process =
                command.redirectErrorStream(true)
                        .redirectOutput(root.resolve("log").toFile())
                        .start();
        try (S3Client client = S3Clients.create(url(password))) {
            await().atMost(Duration.ofMinutes(2))
                    .failFast("minio is missing or has exited", () -> !process.isAlive())
                    .ignoreExceptions()
                    .untilAsserted(() -> client.listBuckets());
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Writes the credentials file, and returns the URL that names it. */
    public ArchiveUrl.S3 url(String password) throws IOException {
        Path file =
                Files.writeString(
                        root.resolve("credentials"),
                        "[default]\naws_access_key_id = trireme\naws_secret_access_key ="
                                + password
                                + "\n");
        return (ArchiveUrl.S3)
                ArchiveUrl.parse(
                        "s3://backups/prod?endpoint=http://127.0.0.1:"
                                + port
                                + "&credentials="
                                + file);
    }

    @Override
    public void close() {
        stop();
    }

    public void stop() {
        process.destroyForcibly().onExit().join();
    }
}
