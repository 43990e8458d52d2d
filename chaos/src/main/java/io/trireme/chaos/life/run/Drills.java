package io.trireme.chaos.life.run;

import io.trireme.chaos.life.LifeCluster;
import io.trireme.chaos.life.check.Observation.RestoreFailed;
import io.trireme.chaos.targets.Cleanup;
import io.trireme.chaos.targets.Command;
import io.trireme.chaos.targets.Launcher;
import io.trireme.chaos.targets.NotRunException;
import io.trireme.chaos.targets.ScratchCluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Restores of the off-site archive into scratch clusters, whose content goes to the checker. */
final class Drills {
    private final LifeCluster cluster;
    private final Launcher launcher;
    private final Journal journal;
    private final Cleanup cleanup;

    private final boolean hidesKeys;

    private interface Restore {
        Command.Exit into(ScratchCluster scratch) throws IOException;
    }

    Drills(LifeCluster cluster, Launcher launcher, Journal journal, Cleanup cleanup) {
        this.cluster = cluster;
        this.launcher = launcher;
        this.journal = journal;
        this.cleanup = cleanup;
        Command help = launcher.command(Map.of(), "backup restore", List.of("--help"));
        this.hidesKeys = withoutKeys(help).run().code() == 0;
        if (!hidesKeys) {
            journal.log("restores can read the cluster's encryption key: hiding it needs root");
        }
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
                                "--drill",
                                "--dir=" + scratch.directory(),
                                "--work=" + scratch.file("")));
        options.addAll(List.of(point));
        cluster.recoveryKeys().forEach(key -> options.add("--recovery-key=" + key));
        Command restore = launcher.command(Map.of(), "backup restore", options);
        return (hidesKeys ? withoutKeys(restore) : restore).run();
    }

    /**
     * Hides the cluster's pki-dir, where a restore would find an encryption key that the archive
     * lacks.
     */
    private Command withoutKeys(Command command) {
        return command.through(
                "env",
                "unshare",
                "--mount",
                "sh",
                "-c",
                "mount -t tmpfs none \"$0\" && exec \"$@\"",
                cluster.directory().resolve("pki").toString());
    }

    private void observe(String label, Moment moment, Restore restore)
            throws IOException, InterruptedException {
        journal.log("restoring " + label + " from the bucket");
        int earlier = cleanup.pending().size();
        var scratch = ScratchCluster.create(launcher, cleanup);
        try {
            restore.into(scratch).requireSuccess();
            try (var copy = RestoredCopy.start(launcher, scratch)) {
                journal.observe(copy.read(label, moment));
            }
        } catch (IOException | NotRunException e) {
            journal.observe(new RestoreFailed(label, e.getMessage()));
        }
        cleanup.runAllBut(earlier).forEach(journal::log);
    }
}
