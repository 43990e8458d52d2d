package io.trireme.operations.upgrade;

import io.trireme.client.ApiCall;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.ClientErrorException;
import io.trireme.config.wait.Wait;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Calls {@link UpgradeRoutes} with a client, which it closes. For one thread. */
public final class UpgradeClient implements AutoCloseable {
    private static final Duration PART_LIMIT = Duration.ofMinutes(2);

    private final AdminClient json;

    public UpgradeClient(AdminClient json) {
        this.json = json;
    }

    public MachineFacts facts() throws IOException, InterruptedException {
        return json.get(UpgradeRoutes.MACHINE, MachineFacts.class);
    }

    /**
     * Repeats each part after a temporary failure, so the caller need not repeat the upload.
     *
     * @param keep the digests of the packages that this one must not replace
     */
    public void upload(Path file, PackageInfo info, List<String> keep)
            throws IOException, InterruptedException {
        var headers = new TreeMap<>(Map.of("content-type", "application/octet-stream"));
        try (var in = Files.newInputStream(file)) {
            for (long offset = 0; offset < info.bytes(); offset += PackageCache.CHUNK_BYTES) {
                String target =
                        "%s?keep=%s&sha256=%s&size=%d&offset=%d"
                                .formatted(
                                        UpgradeRoutes.UPLOAD,
                                        String.join(",", keep),
                                        info.sha256(),
                                        info.bytes(),
                                        offset);
                var call =
                        new ApiCall(
                                "POST", target, headers, in.readNBytes(PackageCache.CHUNK_BYTES));
                if (sendPart(call).complete()) {
                    return;
                }
            }
        }
        throw new ConfigException(file + " has changed since it was verified");
    }

    private UpgradeRoutes.Uploaded sendPart(ApiCall call) throws IOException, InterruptedException {
        return Wait.upTo(PART_LIMIT)
                .every(Duration.ofMillis(500))
                .retry(
                        () -> json.send(call, UpgradeRoutes.Uploaded.class),
                        e -> e instanceof IOException && !(e instanceof ClientErrorException));
    }

    /** Returns the next part of a package. */
    public byte[] download(String sha256, long offset) throws IOException, InterruptedException {
        var part = new UpgradeRoutes.Download(sha256, offset);
        return json.send(AdminClient.jsonPost(UpgradeRoutes.DOWNLOAD, part)).body();
    }

    /**
     * Has the server commit a write, unless the caller is a worker.
     *
     * @param wentBack why this server has returned to its old build, which aborts the operation
     * @return whether the operation is still active
     */
    public boolean probe(String operation, String wentBack)
            throws IOException, InterruptedException {
        return json.post(
                        UpgradeRoutes.PROBE,
                        new UpgradeRoutes.Probe(operation, wentBack),
                        UpgradeRoutes.Probed.class)
                .active();
    }

    @Override
    public void close() {
        json.close();
    }
}
