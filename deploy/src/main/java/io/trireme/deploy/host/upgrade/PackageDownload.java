package io.trireme.deploy.host.upgrade;

import io.trireme.api.io.Durable;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.deploy.operations.Attempt;
import io.trireme.deploy.operations.JsonClient;
import io.trireme.deploy.operations.TaskFailedException;
import io.trireme.deploy.upgrade.PackageInfo;
import io.trireme.deploy.upgrade.UpgradeClient;

import java.io.FileOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The download of a package from the servers, a part at a time. */
record PackageDownload(JsonClient.Connector connector, String sha256, long bytes) {

    private static final Duration REPORT_PERIOD = Duration.ofSeconds(10);

    /**
     * Tries one server after another, unless the file has the digest already.
     *
     * @throws TaskFailedException if every server responds, and none has the package intact
     */
    void to(Path file, Attempt attempt) throws IOException, InterruptedException {
        if (isIntact(file)) {
            return;
        }
        HttpTransportConfig cluster = connector.find();
        var servers = new ArrayList<>(cluster.servers());
        Collections.rotate(servers, attempt.machine().hashCode());
        Optional<IOException> unreachable = Optional.empty();
        String rejected = "";
        for (URI server : servers) {
            try (var client =
                    new UpgradeClient(
                            () -> HttpTransportConfig.of(List.of(server), cluster.tls()))) {
                copy(client, file, attempt);
                if (isIntact(file)) {
                    return;
                }
                rejected = "the copy from " + server + " does not have the SHA-256 of the plan";
            } catch (TaskFailedException e) {
                throw e;
            } catch (JsonClient.RejectedException e) {
                rejected = server + ": " + e.getMessage();
            } catch (IOException e) {
                unreachable = Optional.of(e);
            }
        }
        Files.deleteIfExists(file);
        throw unreachable.orElse(new TaskFailedException(rejected));
    }

    private void copy(UpgradeClient client, Path file, Attempt attempt)
            throws IOException, InterruptedException {
        long reported = System.nanoTime();
        try (var out = new FileOutputStream(file.toFile())) {
            for (long offset = 0; offset < bytes; ) {
                byte[] part = client.download(sha256, offset);
                if (part.length == 0) {
                    return;
                }
                out.write(part);
                // One large sync at the end would delay those of the Raft log.
                out.getFD().sync();
                offset += part.length;
                if (System.nanoTime() - reported > REPORT_PERIOD.toNanos()) {
                    attempt.report("%d of %d MiB".formatted(offset >> 20, bytes >> 20));
                    reported = System.nanoTime();
                }
            }
        }
        Durable.sync(file.getParent());
    }

    private boolean isIntact(Path file) throws IOException {
        return Files.exists(file)
                && Files.size(file) == bytes
                && PackageInfo.sha256(file).equals(sha256);
    }
}
