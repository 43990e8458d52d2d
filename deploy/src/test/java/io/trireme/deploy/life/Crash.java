package io.trireme.deploy.life;

import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.deploy.life.runtime.SimulatedProcess;
import io.trireme.store.StoreException;

import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A failure at one write of a life. Writes to files and to the store count, and requests that
 * change something.
 *
 * @param write its position among those that are made while steps run
 */
public record Crash(int write, Kind kind) {
    static final Crash NONE = new Crash(-1, Kind.KILL);

    private static final Pattern LINE = Pattern.compile("# crash (\\d+) (\\w+)");

    /** The way in which it fails. */
    public enum Kind {
        /** The process that has written ends. */
        KILL,
        /** All processes of its machine end. */
        REBOOT,
        /** The store reports an unknown outcome, once before it applies a write and once after. */
        UNKNOWN_OUTCOME;

        boolean fits(String write) {
            return this == UNKNOWN_OUTCOME
                    ? write.startsWith(StoreFaults.BEFORE) || write.startsWith(StoreFaults.AFTER)
                    : !write.startsWith(StoreFaults.BEFORE);
        }
    }

    /** Every crash of a life that has made these writes. */
    static List<Crash> allOf(List<String> writes) {
        return IntStream.range(0, writes.size())
                .boxed()
                .flatMap(index ->
                        Stream.of(Kind.values())
                                .filter(kind -> kind.fits(writes.get(index)))
                                .map(kind -> new Crash(index, kind)))
                .toList();
    }

    /** Reads the comment that {@link #toString} adds to a plan. */
    static Crash parse(String plan) {
        Matcher line = LINE.matcher(plan);
        return line.find()
                ? new Crash(Integer.parseInt(line.group(1)), Kind.valueOf(line.group(2)))
                : NONE;
    }

    void strike(SimulatedProcess process, String what) {
        if (!kind.fits(what)) {
            return;
        }
        Scheduler.current().trace("crash " + kind + " of " + process.name() + " after " + what);
        if (kind == Kind.UNKNOWN_OUTCOME) {
            throw new StoreException.OutcomeUnknown("no response", null);
        }
        process.exit("crashed");
        if (kind == Kind.REBOOT && process.hardware() instanceof Machine machine) {
            machine.powerOff();
            Scheduler.current().after(Duration.ofSeconds(2), machine::powerOn);
        }
    }

    @Override
    public String toString() {
        return equals(NONE) ? "" : "# crash " + write + " " + kind + "\n";
    }
}
