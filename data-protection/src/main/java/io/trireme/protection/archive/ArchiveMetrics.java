package io.trireme.protection.archive;

import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The metrics of a server's archive. */
record ArchiveMetrics(Archive archive) implements MetricSource {
    @Override
    public void print(PrometheusText text) {
        ArchiveStatus status = archive.status();
        Optional<ArchiveStatus.OffSite> offSite = status.offSite();
        boolean rehearsalFailed =
                !status.rehearsalProblem().isEmpty()
                        || offSite.filter(own -> !own.rehearsalProblem().isEmpty()).isPresent();
        print(text, "size_bytes", "The size of this server's archive.", status.sizeBytes());
        print(
                text,
                "oldest_timestamp_seconds",
                "The oldest time in this server's archive; 0 if it is empty.",
                seconds(status.since()));
        print(
                text,
                "failing",
                "Whether this server's archive is paused or takes no full backups.",
                status.problem().isEmpty() ? 0 : 1);
        print(
                text,
                "gaps_total",
                "The times that this server's archive or its uploads missed changes.",
                archive.gaps());
        print(
                text,
                "rehearsal_failed",
                "Whether the last restore rehearsal failed.",
                rehearsalFailed ? 1 : 0);
        print(text, "offsite_enabled", "Whether archive-url is set.", offSite.isPresent() ? 1 : 0);
        print(
                text,
                "offsite_timestamp_seconds",
                "The time up to which all changes are off site; 0 except on the uploader.",
                seconds(offSite.flatMap(ArchiveStatus.OffSite::newest)));
    }

    private static long seconds(Optional<Instant> time) {
        return time.map(Instant::getEpochSecond).orElse(0L);
    }

    private static void print(PrometheusText text, String suffix, String help, long value) {
        String name = "trireme_archive_" + suffix;
        text.head(name, help, name.endsWith("_total") ? "counter" : "gauge");
        text.sample(name, List.of(), List.of(), (double) value);
    }
}
