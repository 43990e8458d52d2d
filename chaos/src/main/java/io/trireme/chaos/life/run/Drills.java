package io.trireme.chaos.life.run;

import io.trireme.chaos.history.Endpoints;
import io.trireme.chaos.life.LifeCluster;
import io.trireme.chaos.life.check.Observation.RestoreFailed;
import io.trireme.chaos.life.check.Observation.Restored;
import io.trireme.chaos.targets.Cleanup;
import io.trireme.chaos.targets.Command;
import io.trireme.chaos.targets.Launcher;
import io.trireme.chaos.targets.NotRunException;
import io.trireme.chaos.targets.ScratchCluster;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** Restores of the off-site archive into scratch clusters, whose content goes to the checker. */
final class Drills {
    private final LifeCluster cluster;
    private final Launcher launcher;
    private final Journal journal;
    private final Cleanup cleanup;

    /** Release 0.3.0 has no {@code --drill}, and takes only one recovery key. */
    private final boolean hasDrill;

    private interface Restore {
        Command.Exit into(ScratchCluster scratch) throws IOException;
    }

    Drills(LifeCluster cluster, Launcher launcher, Journal journal, Cleanup cleanup) {
        this.cluster = cluster;
        this.launcher = launcher;
        this.journal = journal;
        this.cleanup = cleanup;
        this.hasDrill =
                launcher.run(cluster.directory(), "store restore", "--help")
                        .output()
                        .contains("--drill");
    }

    /**
     * @param latest the moment after which no client has written
     */
    void restoreNewest(Moment latest) throws IOException, InterruptedException {
        observe("the newest change", latest, scratch -> restoreLatest(scratch, latest));
    }

    /**
     * @param clockStepped whether Trireme may refuse the time as ambiguous
     */
    void restoreByTime(Moment latest, boolean clockStepped)
            throws IOException, InterruptedException {
        observe(
                latest.name() + " at " + latest.time(),
                latest,
                scratch -> {
                    Command.Exit exit =
                            restoreLatest(scratch, latest, "--to-time=" + latest.time());
                    if (exit.code() != 0
                            && clockStepped
                            && exit.output().contains("--to-revision")
                            && exit.output().contains("clock")) {
                        journal.log(exit.describe());
                        return restoreRevision(scratch, latest);
                    }
                    return exit;
                });
    }

    void restoreByRevision(Moment moment) throws IOException, InterruptedException {
        observe(
                moment.name() + " at revision " + moment.revision(),
                moment,
                scratch -> restoreRevision(scratch, moment));
    }

    private Command.Exit restoreRevision(ScratchCluster scratch, Moment moment) throws IOException {
        return restore(scratch, url(moment), "--to-revision=" + moment.revision());
    }

    /**
     * Trireme chooses among the bucket's archives. It may ask instead, but must not choose wrongly.
     */
    private Command.Exit restoreLatest(ScratchCluster scratch, Moment latest, String... point)
            throws IOException {
        Command.Exit exit = restore(scratch, cluster.archiveUrl(), point);
        if (exit.code() != 0 && exit.output().contains("has the archives of")) {
            journal.log(exit.describe());
            return restore(scratch, url(latest), point);
        }
        return exit;
    }

    private String url(Moment moment) {
        return cluster.archiveUrl() + "/" + moment.archive();
    }

    private Command.Exit restore(ScratchCluster scratch, String url, String... point)
            throws IOException {
        var options =
                new ArrayList<>(
                        List.of(
                                url,
                                "--servers=1",
                                "--nodes=0",
                                "--port=0",
                                "--work=" + scratch.file("")));
        options.addAll(List.of(point));
        List<String> keys =
                cluster.recoveryKeys().stream().map(key -> "--recovery-key=" + key).toList();
        if (hasDrill) {
            options.add("--drill");
            return run(scratch, options, keys);
        }
        Iterator<String> each = keys.iterator();
        Command.Exit exit;
        do {
            exit = run(scratch, options, List.of(each.next()));
        } while (exit.code() != 0 && each.hasNext());
        return exit;
    }

    private static Command.Exit run(
            ScratchCluster scratch, List<String> options, List<String> keys) {
        return scratch.trireme(
                "store restore",
                Stream.concat(options.stream(), keys.stream()).toArray(String[]::new));
    }

    private void observe(String label, Moment moment, Restore restore)
            throws IOException, InterruptedException {
        journal.log("restoring " + label + " from the bucket");
        int earlier = cleanup.pending().size();
        var scratch = ScratchCluster.create(launcher, cleanup);
        try {
            restore.into(scratch).requireSuccess();
            // The copy must not write to the bucket of its original.
            (hasDrill
                            ? scratch.up()
                            : scratch.up(
                                    "--set=archive-url="
                                            + Files.createDirectory(scratch.file("bucket"))))
                    .requireSuccess();
            journal.observe(read(label, moment, scratch));
        } catch (IOException | NotRunException e) {
            journal.observe(new RestoreFailed(label, e.getMessage()));
        }
        cleanup.runAllBut(earlier).forEach(journal::log);
    }

    private static Restored read(String label, Moment moment, ScratchCluster scratch)
            throws IOException, InterruptedException {
        Endpoints endpoints = scratch.target().endpoints();
        byte[] ca = Files.readAllBytes(scratch.directory().resolve("pki/ca.crt"));
        var rejected = new ArrayList<String>();
        for (Credentials.Credential credential : moment.credentials()) {
            if (!credential.isAcceptedBy(endpoints.servers().firstEntry().getValue(), ca)) {
                rejected.add(credential.name());
            }
        }
        try (var server = Connection.toFirst(endpoints)) {
            return new Restored(
                    label, moment.entries(), Eventually.get(() -> Ledger.read(server)), rejected);
        }
    }
}
