package io.trireme.benchmarks.etcd;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/** The processes of one run's members; what they print is in their folder. */
final class MemberProcesses implements AutoCloseable {
    /** The most that etcd recommends. */
    private static final long QUOTA_BYTES = 8L << 30;

    private static final long END_SECONDS_MAX = 15;

    private final SystemUnderTest contender;
    private final MemberPlaces places;
    private final Map<String, Process> processes = new ConcurrentSkipListMap<>();

    private MemberProcesses(SystemUnderTest contender, MemberPlaces places) {
        this.contender = contender;
        this.places = places;
    }

    /** Starts all, as members of a new group. */
    static MemberProcesses start(SystemUnderTest contender, MemberPlaces places)
            throws IOException {
        var members = new MemberProcesses(contender, places);
        try {
            for (String name : places.peerPorts().keySet()) {
                members.start(name);
            }
            return members;
        } catch (IOException e) {
            members.close();
            throw e;
        }
    }

    /** Starts one that does not run, on what its folder holds. */
    void start(String name) throws IOException {
        Path log = places.folder().resolve(name + ".log");
        var member =
                new ProcessBuilder(contender.command(places, name, QUOTA_BYTES))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        processes.put(name, RunFolder.startMember(member));
    }

    /** Ends one without a word ({@code SIGKILL}). */
    void kill(String name) throws InterruptedException {
        processes.get(name).destroyForcibly().waitFor();
    }

    /**
     * @throws IllegalStateException if one has ended; its log says why
     */
    void requireAlive() {
        List<String> ended =
                processes.entrySet().stream()
                        .filter(one -> !one.getValue().isAlive())
                        .map(Map.Entry::getKey)
                        .toList();
        if (!ended.isEmpty()) {
            throw new IllegalStateException("ended: " + ended);
        }
    }

    @Override
    public void close() {
        // All are asked first, so that none waits for another.
        processes.values().forEach(Process::destroy);
        try {
            for (Process process : processes.values()) {
                if (!process.waitFor(END_SECONDS_MAX, TimeUnit.SECONDS)) {
                    process.destroyForcibly().waitFor();
                }
            }
        } catch (InterruptedException e) {
            processes.values().forEach(Process::destroyForcibly);
            Thread.currentThread().interrupt();
        }
    }
}
