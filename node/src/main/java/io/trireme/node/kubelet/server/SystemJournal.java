package io.trireme.node.kubelet.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.BodySink;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** The machine's journal, read with journalctl. */
final class SystemJournal {
    private static final Logger log = LoggerFactory.getLogger(SystemJournal.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int CHUNK_BYTES = 32 * 1024;

    /** Further queries wait. */
    private static final int PROCESSES_MAX = 4;

    private final List<String> journalctl;
    private final Semaphore processes = new Semaphore(PROCESSES_MAX, true);

    SystemJournal(List<String> journalctl) {
        this.journalctl = List.copyOf(journalctl);
    }

    /** The units that have logged. A machine without systemd has none. */
    Set<String> units() throws InterruptedException {
        processes.acquire();
        try {
            return new Commands(journalctl)
                    .run("--field=_SYSTEMD_UNIT")
                    .lines()
                    .collect(Collectors.toSet());
        } catch (CommandException e) {
            log.atInfo()
                    .addKeyValue("reason", e.getMessage())
                    .log("cannot read the journal; a log query uses files");
            return Set.of();
        } finally {
            processes.release();
        }
    }

    /** Streams the entries of units, with journalctl's own messages. */
    void copy(List<String> units, List<String> filters, BodySink sink)
            throws IOException, InterruptedException {
        var command = new ArrayList<>(journalctl);
        command.addAll(List.of("--utc", "--no-pager", "--output=short-precise"));
        units.forEach(unit -> command.add("--unit=" + unit));
        command.addAll(filters);
        processes.acquire();
        try {
            copy(new ProcessBuilder(command).redirectErrorStream(true).start(), sink);
        } finally {
            processes.release();
        }
    }

    private static void copy(Process process, BodySink sink)
            throws IOException, InterruptedException {
        var deadline = Deadline.in(TIMEOUT);
        // A process's pipe would pin a virtual thread's carrier.
        var reader =
                Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().name("journal-pipe").daemon().factory());
        try {
            while (true) {
                byte[] chunk =
                        reader.submit(() -> process.getInputStream().readNBytes(CHUNK_BYTES))
                                .get(deadline.left().toNanos(), TimeUnit.NANOSECONDS);
                if (chunk.length == 0) {
                    return;
                }
                sink.write(chunk);
            }
        } catch (TimeoutException _) {
            sink.write(
                    "\nthe log is cut off after %d s; narrow the query\n"
                            .formatted(TIMEOUT.toSeconds())
                            .getBytes(UTF_8));
        } catch (ExecutionException e) {
            throw new IOException("cannot read the output of journalctl", e);
        } finally {
            process.destroyForcibly();
            reader.shutdown();
        }
    }
}
