package io.trireme.machine.host.upgrade;

import io.trireme.common.io.Durable;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.ClientErrorException;
import io.trireme.config.admin.Endpoint;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.upgrade.PackageInfo;
import io.trireme.operations.upgrade.UpgradeClient;

import java.io.FileOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The download of a package from the servers, a part at a time. */
record PackageDownload(AdminClient.Connector connector, String sha256, long bytes) {

    /**
     * Tries one server after another, unless the file has the digest already.
     *
     * @throws TaskFailedException if every server responds, and none has the package intact
     */
    void to(Path file, String machine, Consumer<String> progress)
            throws IOException, InterruptedException {
        if (isIntact(file)) {
            return;
        }
        Endpoint cluster = connector.find();
        var servers = new ArrayList<>(cluster.servers());
        Collections.rotate(servers, machine.hashCode());
        Optional<IOException> unreachable = Optional.empty();
        String rejected = "";
        for (URI server : servers) {
            try (var client =
                    new UpgradeClient(new AdminClient(() -> cluster.at(List.of(server))))) {
                copy(client, file, progress);
                if (isIntact(file)) {
                    return;
                }
                rejected = "the copy from " + server + " does not have the SHA-256 of the plan";
            } catch (ClientErrorException e) {
                rejected = server + ": " + e.getMessage();
            } catch (IOException e) {
                unreachable = Optional.of(e);
            }
        }
        Files.deleteIfExists(file);
        throw unreachable.orElse(new TaskFailedException(rejected));
    }

    private void copy(UpgradeClient client, Path file, Consumer<String> progress)
            throws IOException, InterruptedException {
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
                progress.accept("%d of %d MiB".formatted(offset >> 20, bytes >> 20));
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
