package io.trireme.node.kubelet.volumecopy;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

/** The node's way to its volumes' repositories, through one of the API servers. */
final class Repositories {
    /** The agent's exemption from the OOM killer is not for restic. */
    private static final List<String> WRAPPER = List.of("choom", "-n", "500", "--", "nice", "env");

    private final VolumeWorker.Access access;
    private final String nodeName;

    /** Each run takes about 100 MiB and a core. */
    private final Semaphore runs = new Semaphore(2, true);

    Repositories(VolumeWorker.Access access, String nodeName) {
        this.access = access;
        this.nodeName = nodeName;
    }

    /** Uploads the subdirectory {@link VolumeWork#DATA}. */
    VolumeWork.Snapshot upload(VolumeWork.Volume volume, Path directory, DiskReserve reserve)
            throws IOException, InterruptedException {
        // A staged file has a new inode, and its other attributes prove nothing.
        String output =
                run(
                        volume,
                        directory,
                        reserve,
                        "backup",
                        "--json",
                        "--force",
                        "--host=" + nodeName,
                        VolumeWork.DATA);
        JsonNode summary = JsonMapper.shared().readTree(output.strip().lines().toList().getLast());
        return new VolumeWork.Snapshot(
                summary.required("snapshot_id").asString(),
                summary.required("total_bytes_processed").asLong());
    }

    /** Creates the subdirectory {@link VolumeWork#DATA}. */
    void download(VolumeWork.Volume volume, Path directory, DiskReserve reserve)
            throws IOException, InterruptedException {
        var _ =
                run(
                        volume,
                        directory,
                        reserve,
                        "restore",
                        "--no-lock",
                        "--sparse",
                        "--target=.",
                        volume.snapshot());
    }

    private String run(
            VolumeWork.Volume volume, Path directory, DiskReserve reserve, String... arguments)
            throws IOException, InterruptedException {
        var wrapper = new ArrayList<>(WRAPPER);
        wrapper.add("--chdir=" + directory);
        var command = new ArrayList<>(List.of(arguments));
        command.add("--cacert=" + access.caFile());
        command.add("--tls-client-cert=" + access.credentialFile());
        runs.acquire();
        try {
            while (true) {
                URI server = access.servers().get().getFirst();
                String url = server + VolumeWork.REPOSITORIES + volume.repository() + "/";
                var restic = new Restic(wrapper, url, volume.password());
                try {
                    return Supervised.run(
                            () -> {
                                reserve.require();
                                if (isGone(server)) {
                                    throw new IOException(server + " has left the endpoints");
                                }
                            },
                            () -> restic.run(command));
                } catch (IOException e) {
                    // restic would retry a dead server for 15 minutes.
                    if (!isGone(server)) {
                        throw e;
                    }
                }
            }
        } finally {
            runs.release();
        }
    }

    private boolean isGone(URI server) {
        return !access.servers().get().contains(server);
    }
}
