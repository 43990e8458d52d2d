package io.trireme.machine.cluster;

import io.trireme.common.io.Durable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * A file that remembers a process: its pid and when it started, since a pid alone may by now belong
 * to somebody else.
 */
public final class ProcessFile {
    private static final Duration START_DIFFERENCE_MAX = Duration.ofSeconds(2);

    private final Path file;

    public ProcessFile(Path file) {
        this.file = file;
    }

    public void write(ProcessHandle process) throws IOException {
        String started = process.info().startInstant().map(Instant::toString).orElse("");
        Durable.write(file, process.pid() + " " + started + "\n");
    }

    /** The process, if it still runs. */
    public Optional<ProcessHandle> find() throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String[] words = Files.readString(file).strip().split(" ", 2);
        try {
            return ProcessHandle.of(Long.parseLong(words[0]))
                    .filter(ProcessFile::runs)
                    .filter(process -> words.length < 2 || startedAt(process, words[1]));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    /**
     * Whether a process has not ended. For {@link ProcessHandle#isAlive} one that has lives on
     * until its parent asks how it ended, which the first process of many containers never does.
     */
    static boolean runs(ProcessHandle process) {
        return process.isAlive() && !isZombie(process.pid());
    }

    /** The state follows the program's name, which may hold anything, in brackets: proc(5). */
    private static boolean isZombie(long pid) {
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
            return stat.startsWith("Z", stat.lastIndexOf(')') + 2);
        } catch (IOException _) {
            // It has just gone, or this is no Linux.
            return false;
        }
    }

    public void delete() throws IOException {
        Files.deleteIfExists(file);
    }

    /** The system counts from its boot, and a clock that is set moves the boot with it. */
    private static boolean startedAt(ProcessHandle process, String started) {
        try {
            Instant remembered = Instant.parse(started);
            return process.info()
                    .startInstant()
                    .map(now -> Duration.between(now, remembered).abs())
                    .map(difference -> difference.compareTo(START_DIFFERENCE_MAX) <= 0)
                    .orElse(true);
        } catch (DateTimeParseException _) {
            return false;
        }
    }
}
