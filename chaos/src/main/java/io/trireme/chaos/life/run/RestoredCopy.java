package io.trireme.chaos.life.run;

import io.trireme.chaos.history.Endpoints;
import io.trireme.chaos.life.check.Observation.Restored;
import io.trireme.chaos.targets.Command;
import io.trireme.chaos.targets.Directories;
import io.trireme.chaos.targets.Launcher;
import io.trireme.chaos.targets.NotRunException;
import io.trireme.chaos.targets.ScratchCluster;
import io.trireme.client.ApiCall;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The only server of a restored scratch cluster. It runs without {@code up}, which would start two
 * more JVMs.
 */
final class RestoredCopy implements AutoCloseable {
    private final ScratchCluster scratch;
    private final Process process;

    private RestoredCopy(ScratchCluster scratch, Process process) {
        this.scratch = scratch;
        this.process = process;
    }

    static RestoredCopy start(Launcher launcher, ScratchCluster scratch) throws IOException {
        Path file = scratch.directory().resolve("server-1/server.yaml");
        // Without --drill, the copy would write to the bucket of its original.
        Files.write(
                file,
                Files.readAllLines(file).stream()
                        .filter(line -> !line.startsWith("archive-url:"))
                        .toList());
        return new RestoredCopy(
                scratch,
                launcher.command(Map.of(), "server", List.of("--config", file.toString()))
                        .start(scratch.file("server.log")));
    }

    /** Reads the entries, and tries the credentials of the moment. */
    Restored read(String label, Moment moment) throws IOException, InterruptedException {
        Endpoints endpoints = scratch.target().endpoints();
        Map<String, String> entries;
        try (var server = Connection.toFirst(endpoints)) {
            entries =
                    Eventually.get(() -> {
                        requireRunning();
                        server.text(ApiCall.get("/readyz"));
                        return Ledger.read(server);
                    });
        }
        byte[] ca = Files.readAllBytes(scratch.directory().resolve("pki/ca.crt"));
        var rejected = new ArrayList<String>();
        for (Credentials.Credential credential : moment.credentials()) {
            if (!credential.isAcceptedBy(endpoints.servers().firstEntry().getValue(), ca)) {
                rejected.add(credential.name());
            }
        }
        return new Restored(label, moment.entries(), entries, rejected);
    }

    private void requireRunning() throws IOException {
        if (!process.isAlive()) {
            throw new NotRunException(
                    new Command.Exit(
                                    "the restored server",
                                    process.exitValue(),
                                    Command.tail(scratch.file("server.log")))
                            .describe());
        }
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        Directories.delete(scratch.directory());
    }
}
