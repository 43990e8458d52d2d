package io.trireme.deploy.command.volume;

import io.trireme.client.ApiCall;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.ClientErrorException;
import io.trireme.deploy.command.ServerResponses;
import io.trireme.operations.status.StatusTable;
import io.trireme.protection.volume.ClaimStatus;
import io.trireme.protection.volume.Copy;
import io.trireme.protection.volume.VolumeRequest;
import io.trireme.protection.volume.VolumeTask;

import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The tables of claims and of their copies. */
public final class VolumeListing {
    private VolumeListing() {}

    public static VolumeRequest.Claims read(AdminClient client)
            throws IOException, InterruptedException {
        return ServerResponses.first(
                client, ApiCall.get(VolumeRequest.CLAIMS), VolumeRequest.Claims.class);
    }

    /** Empty if the server's release has no such route, or the caller may not read it. */
    public static Optional<VolumeRequest.Claims> find(AdminClient client)
            throws IOException, InterruptedException {
        try {
            return Optional.of(read(client));
        } catch (ClientErrorException e) {
            if (e.code() == 404 || e.code() == 403) {
                return Optional.empty();
            }
            throw e;
        }
    }

    static String text(VolumeRequest.Claims claims) {
        return (claims.items().isEmpty() ? "No claim has a local volume.\n" : table(claims.items()))
                + (claims.warning().isEmpty() ? "" : "warning: " + claims.warning() + "\n");
    }

    public static String table(List<ClaimStatus> claims) {
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("NAMESPACE", "CLAIM", "NODE", "USED", "SIZE", "NEWEST COPY", "STATE"));
        for (ClaimStatus claim : claims) {
            rows.add(
                    List.of(
                            claim.namespace(),
                            claim.claim(),
                            claim.node(),
                            claim.usedBytes().map(VolumeListing::size).orElse("unknown"),
                            size(claim.sizeBytes()),
                            claim.findNewest().map(VolumeListing::time).orElse("none"),
                            state(claim)));
        }
        return StatusTable.table(rows);
    }

    private static String state(ClaimStatus claim) {
        Optional<VolumeTask> task = claim.task();
        if (task.filter(VolumeTask::active).isPresent()) {
            return task.get().phase().text();
        }
        return switch (claim.data()) {
            case MISSING -> "the node lacks the data";
            case UNKNOWN -> "the node has not reported";
            case NODE_NOT_READY -> "the node is not ready";
            case NODE_DELETED -> "the node was deleted";
            case PRESENT ->
                    task.filter(last -> last.phase() == VolumeTask.Phase.FAILED)
                            .map(last -> "the last task failed: " + last.outcome())
                            .orElse(claim.interval().isEmpty() ? "backups are off" : "ok");
        };
    }

    static String copies(ClaimStatus claim) {
        return claim.copies().isEmpty() ? "" : "\n" + copies(claim.copies());
    }

    public static String copies(List<Copy> copies) {
        var rows = new ArrayList<>(List.of(List.of("COPY", "TIME", "SIZE", "REPOSITORY")));
        for (Copy copy : copies) {
            rows.add(
                    List.of(
                            copy.shortId(),
                            time(copy),
                            size(copy.sizeBytes()),
                            copy.repository().path()));
        }
        return StatusTable.table(rows);
    }

    private static String time(Copy copy) {
        return copy.time().truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static String size(long bytes) {
        if (bytes < 1024) {
            return bytes + "B";
        }
        int unit = Math.clamp((63 - Long.numberOfLeadingZeros(bytes)) / 10, 1, 4);
        return String.format(
                Locale.ROOT, "%.1f%ci", bytes / (double) (1L << (10 * unit)), " KMGT".charAt(unit));
    }
}
