package io.trireme.deploy.upgrade;

import io.trireme.deploy.admin.AdminClient;
import io.trireme.deploy.config.ConfigException;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Calls {@link UpgradeRoutes} with a client, which it closes. For one thread. */
public final class UpgradeClient implements AutoCloseable {
    private final AdminClient json;

    public UpgradeClient(AdminClient json) {
        this.json = json;
    }

    public MachineFacts facts() throws IOException, InterruptedException {
        return json.get(UpgradeRoutes.MACHINE, MachineFacts.class);
    }

    public void upload(Path file, PackageInfo info) throws IOException, InterruptedException {
        try (var in = Files.newInputStream(file)) {
            for (long offset = 0; offset < info.bytes(); offset += PackageCache.CHUNK_BYTES) {
                String target =
                        "%s?sha256=%s&size=%d&offset=%d"
                                .formatted(
                                        UpgradeRoutes.UPLOAD, info.sha256(), info.bytes(), offset);
                byte[] response =
                        json.postBytes(
                                target,
                                "application/octet-stream",
                                in.readNBytes(PackageCache.CHUNK_BYTES));
                if (JsonMapper.shared()
                        .readValue(response, UpgradeRoutes.Uploaded.class)
                        .complete()) {
                    return;
                }
            }
        }
        throw new ConfigException(file + " has changed since it was verified");
    }

    /** Returns the next part of a package. */
    public byte[] download(String sha256, long offset) throws IOException, InterruptedException {
        return json.postBytes(
                UpgradeRoutes.DOWNLOAD,
                "application/json",
                JsonMapper.shared().writeValueAsBytes(new UpgradeRoutes.Download(sha256, offset)));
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
