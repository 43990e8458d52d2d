package io.trireme.deploy.archive;

import io.trireme.deploy.report.Problem;
import io.trireme.deploy.report.ServerReports;
import io.trireme.deploy.report.StatusSource;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The archive's part of the cluster's status. */
public record ArchiveStatusSource(Supplier<ArchiveStatus> own) implements StatusSource {
    private static final String FIELD = "/backups/archive";

    @Override
    public void addToReport(ObjectNode report) {
        report.withObjectProperty("backups")
                .set("archive", ServerReports.JSON.valueToTree(own.get()));
    }

    @Override
    public List<Problem> problems(ServerReports servers) {
        var archives = servers.read(FIELD, ArchiveStatus.class);
        var problems = new ArrayList<Problem>();
        archives.forEach((server, one) -> problems.addAll(one.problems(server, servers.now())));
        ArchiveStatus.findKeyMismatch(archives).ifPresent(problems::add);
        return problems;
    }

    @Override
    public void addToCluster(ObjectNode cluster, ServerReports servers) {
        var copies = servers.read(FIELD + "/offSite", ArchiveStatus.OffSite.class).values();
        Optional<Instant> newest =
                copies.stream().flatMap(one -> one.newest().stream()).max(Instant::compareTo);
        Optional<Duration> age = newest.flatMap(time -> ArchiveStatus.findAge(time, servers.now()));
        cluster.withObject("/backup/offSite")
                .put("enabled", !copies.isEmpty())
                .put("last", newest.map(Instant::toString).orElse(null))
                .put("ageSeconds", age.map(one -> one.toMillis() / 1e3).orElse(null));
    }
}
