package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Observation.LossReport;
import io.trireme.chaos.life.check.Observation.PossibleLoss;
import io.trireme.chaos.targets.Command;
import io.trireme.chaos.targets.Directories;
import io.trireme.chaos.targets.LocalMachine;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The latest time before which every write is known to be on all servers and off site. A restore or
 * a recovery must keep those writes.
 */
final class SafePoint {
    private volatile Duration time = Duration.ZERO;
    private volatile Optional<Path> archive = Optional.empty();

    /** Waits until the present is such a time. No fault may be in effect. */
    void advance(Site site, StepContext context) throws IOException, InterruptedException {
        Duration now = context.now();
        Instant wallClock = Instant.now();
        for (LocalMachine machine : site.cluster().servers()) {
            if (!Members.isJoining(machine)) {
                // A linearizable read returns once the server has applied all earlier writes.
                Retries.require(() -> site.api().get(machine, "/api/v1/namespaces/default"));
            }
        }
        Retries.require(() ->
                Retries.expect(
                        isOffSite(site, wallClock),
                        "the changes until " + wallClock + " do not reach the off-site archive"));
        site.keys().collect();
        Retries.require(() -> archive = Optional.of(lastWritten(site.cluster().bucket())));
        time = now;
    }

    /**
     * The cluster's directory in the bucket at that time. A restore cannot choose by itself once a
     * clone has begun another.
     */
    Path archive() {
        return archive.orElseThrow();
    }

    private static Path lastWritten(Path bucket) throws IOException {
        var archives = new TreeMap<FileTime, Path>();
        for (Path directory : Directories.list(bucket)) {
            for (Path file : Directories.list(directory)) {
                archives.put(Files.getLastModifiedTime(file), directory);
            }
        }
        return archives.lastEntry().getValue();
    }

    private static boolean isOffSite(Site site, Instant time)
            throws IOException, InterruptedException {
        for (LocalMachine machine : site.cluster().servers()) {
            if (!Members.isJoining(machine)) {
                JsonNode newest =
                        site.api().get(machine, "/trireme/v1/archive").at("/offSite/newest");
                if (newest.isString() && Instant.parse(newest.asString()).isAfter(time)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Tells the checker that a command has abandoned the later writes. */
    void abandonLaterWrites(StepContext context, Command.Exit command) {
        context.observe(new PossibleLoss(command.name(), time, context.now()));
        context.observe(new LossReport(context.now(), command.describe()));
    }
}
