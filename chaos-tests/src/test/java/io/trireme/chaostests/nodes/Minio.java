package io.trireme.chaostests.nodes;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.cluster.TriremeScript;
import io.trireme.common.ports.FreePorts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;

/** A real S3 server with one bucket, over TLS with a private CA. */
final class Minio implements AutoCloseable {
    private static final String USER = "trireme";
    private static final String PASSWORD = "only-for-this-test";

    private static final String CREDENTIALS_ON_MACHINES = "/etc/s3-credentials";
    private static final String CA_ON_MACHINES = "/etc/s3-ca.crt";

    private final Programs network;
    private final Path root;
    private final String address;
    private final int consolePort;
    private RunningCommand process;

    /**
     * @param host an address in that network namespace
     */
    Minio(Programs network, Path root, String host) throws IOException, InterruptedException {
        var ports = new FreePorts(new Random());
        this.network = network;
        this.root = root;
        this.address = host + ":" + ports.next();
        this.consolePort = ports.next();
        assertTrue(
                Programs.HOST.run("sh", "-c", "command -v minio").success(),
                "minio is missing; install conda-forge's minio-server");
        TriremeScript.require()
                .run("pki", "--dir=" + root.resolve("pki"), "--server", "s3=" + host)
                .requireSuccess();
        Path certificates = Files.createDirectory(root.resolve("certificates"));
        Files.copy(root.resolve("pki/s3-apiserver.crt"), certificates.resolve("public.crt"));
        Files.copy(root.resolve("pki/s3-apiserver.key"), certificates.resolve("private.key"));
        writeCredentials(PASSWORD);
        start();
        request("PUT", "");
    }

    /** As an editor on Windows saves it. */
    void writeCredentials(String password) throws IOException {
        Files.writeString(
                credentials(),
                "\uFEFF[default]\r\naws_access_key_id = %s \r\naws_secret_access_key = %s\r\n"
                        .formatted(USER, password));
    }

    void resetCredentials() throws IOException {
        writeCredentials(PASSWORD);
    }

    Path credentials() {
        return root.resolve("credentials");
    }

    Path ca() {
        return root.resolve("pki/ca.crt");
    }

    String url(Path credentials, Path ca) {
        return "s3://backups/prod?endpoint=https://%s&credentials=%s&ca=%s"
                .formatted(address, credentials, ca);
    }

    /** The URL for the machines that have got its files by {@link #provide}. */
    String urlOnMachines() {
        return url(Path.of(CREDENTIALS_ON_MACHINES), Path.of(CA_ON_MACHINES));
    }

    void provide(SystemdMachines machines, String machine) throws IOException {
        Files.write(
                machines.file(machine, CREDENTIALS_ON_MACHINES), Files.readAllBytes(credentials()));
        Files.write(machines.file(machine, CA_ON_MACHINES), Files.readAllBytes(ca()));
    }

    void start() throws IOException {
        process =
                network.start(
                        "env",
                        "MINIO_ROOT_USER=" + USER,
                        "MINIO_ROOT_PASSWORD=" + PASSWORD,
                        "MINIO_UPDATE=off",
                        "MINIO_BROWSER=off",
                        "MINIO_CI_CD=1",
                        "HOME=" + root,
                        "minio",
                        "server",
                        "--address=" + address,
                        "--console-address=127.0.0.1:" + consolePort,
                        "--certs-dir=" + root.resolve("certificates"),
                        root.resolve("data").toString());
        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> curl("GET", "/"));
    }

    /** Sends signed requests for the keys that match one of curl's patterns. */
    void request(String method, String keys) throws IOException, InterruptedException {
        curl(method, "/backups" + keys);
    }

    private void curl(String method, String path) throws IOException, InterruptedException {
        network.output(
                "curl",
                "--silent",
                "--show-error",
                "--fail",
                "--noproxy",
                "*",
                "--cacert",
                ca().toString(),
                "--aws-sigv4",
                "aws:amz:us-east-1:s3",
                "--user",
                USER + ":" + PASSWORD,
                "--header",
                "x-amz-content-sha256: UNSIGNED-PAYLOAD",
                "--header",
                "Content-Length: 0",
                "--request",
                method,
                "https://" + address + path);
    }

    /** It keeps its connections and answers nothing, so uploads hang. */
    void pause() throws IOException, InterruptedException {
        Programs.HOST.output("kill", "-STOP", Long.toString(process.pid()));
    }

    void kill() throws InterruptedException {
        ProcessHandle.of(process.pid()).ifPresent(ProcessHandle::destroyForcibly);
        process.await(Duration.ofMinutes(1));
    }

    @Override
    public void close() {
        process.close();
    }
}
