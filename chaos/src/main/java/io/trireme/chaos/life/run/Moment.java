package io.trireme.chaos.life.run;

import io.trireme.chaos.life.LifeCluster;
import io.trireme.chaos.targets.ClusterApi;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A moment at which no client wrote, and of which the status has said that it is off site.
 *
 * @param archive the name of the directory that the cluster was uploading to
 * @param credentials some that were valid
 */
record Moment(
        String name,
        Instant time,
        long revision,
        String archive,
        Map<String, String> entries,
        List<Credentials.Credential> credentials) {
    static Moment take(String name, LifeCluster cluster, List<Credentials.Credential> credentials)
            throws IOException, InterruptedException {
        try (var server = Connection.toFirst(cluster.endpoints())) {
            Map<String, String> entries = Eventually.get(() -> Ledger.read(server));
            // A change has the time at which the uploader saw it, so that must come first.
            awaitClaim(server, Instant.now());
            long revision = Eventually.get(() -> mark(server));
            Instant time = Instant.now();
            Set<Path> before = BucketFiles.list(cluster.bucket());
            awaitClaim(server, time);
            Path upload =
                    Eventually.get(() ->
                            BucketFiles.addedSince(before, cluster.bucket()).stream()
                                    .findAny()
                                    .orElseThrow(() ->
                                            new IOException(
                                                    "the status claims an upload, but the bucket has no new file")));
            return new Moment(
                    name,
                    time,
                    revision,
                    upload.getParent().getFileName().toString(),
                    entries,
                    credentials);
        }
    }

    private static void awaitClaim(Connection server, Instant time)
            throws IOException, InterruptedException {
        Eventually.run(() -> {
            mark(server);
            JsonNode report = server.get(ClusterApi.CLUSTER);
            JsonNode claim = report.at("/backup/offSite");
            if (!claim.hasNonNull("ageSeconds")
                    || !Instant.parse(claim.required("last").asString()).isAfter(time)) {
                throw new IOException(
                        "the changes until %s are not off site: %s %s"
                                .formatted(time, claim, report.path("warnings")));
            }
        });
    }

    /**
     * Makes a change outside the ledger, since an idle cluster uploads rarely. Returns its
     * revision.
     */
    private static long mark(Connection server) throws IOException, InterruptedException {
        return Long.parseLong(
                server.create(
                                Ledger.NAMESPACE + "/configmaps",
                                "{\"metadata\": {\"generateName\": \"mark-\"}}")
                        .requiredAt("/metadata/resourceVersion")
                        .asString());
    }
}
