package io.trireme.protection.archive;

import io.trireme.config.feature.Feature;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.protection.archive.ArchiveStatus.OffSite;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The archive's part of the cluster's status. */
public record ArchiveStatusSource(Supplier<ArchiveStatus> own) implements Feature {
    private static final String FIELD = "/backups/archive";
    private static final String OFF_SITE = FIELD + "/offSite";

    @Override
    public void addToReport(ObjectNode report) {
        ArchiveStatus status = own.get();
        boolean uploading =
                status.offSite()
                        .filter(one ->
                                one.uploader()
                                        && one.newest().isPresent()
                                        && one.problem().isEmpty())
                        .isPresent();
        ObjectNode backups = report.withObjectProperty("backups");
        backups.set("archive", ServerReports.JSON.valueToTree(status));
        backups.withObjectProperty("copies").put("uploading", uploading);
    }

    @Override
    public List<Problem> problems(ServerReports servers) {
        var archives = servers.read(FIELD, ArchiveStatus.class);
        var problems = new ArrayList<Problem>();
        archives.forEach((server, one) -> problems.addAll(one.problems(server, servers.now())));
        if (servers.read(OFF_SITE, OffSite.class).values().stream().noneMatch(OffSite::uploader)) {
            findLastUpload(servers)
                    .flatMap(last -> ArchiveStatus.findBehind(last, servers.now()))
                    .ifPresent(problems::add);
        }
        ArchiveStatus.findKeyMismatch(archives).ifPresent(problems::add);
        return problems;
    }

    @Override
    public void addToCluster(ObjectNode cluster, ServerReports servers) {
        Optional<Instant> newest = findLastUpload(servers).flatMap(OffSite::newest);
        Optional<Duration> age = newest.flatMap(time -> ArchiveStatus.findAge(time, servers.now()));
        cluster.withObject("/backup/offSite")
                .put("enabled", !servers.read(OFF_SITE, OffSite.class).isEmpty())
                .put("last", newest.map(Instant::toString).orElse(null))
                .put("ageSeconds", age.map(one -> one.toMillis() / 1e3).orElse(null));
    }

    /** What a server has uploaded stays off site when that server is lost. */
    private static Optional<OffSite> findLastUpload(ServerReports servers) {
        return servers.readLastKnown(OFF_SITE, OffSite.class).values().stream()
                .filter(one -> one.newest().isPresent())
                .max(Comparator.comparing(one -> one.newest().orElseThrow()));
    }
}
