package io.trireme.serving;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * The numbers of clients that a process has memory for. They grow in proportion to its heap.
 *
 * @param filesMax the process's limit of open files
 */
public record ClientLimits(long heapBytes, long filesMax) {
    public static final ClientLimits OF_THIS_PROCESS =
            new ClientLimits(Runtime.getRuntime().maxMemory(), readFilesMax());

    /** A watch takes about 14 KiB. Nodes and other clients may each have this many. */
    private static final int WATCHES_PER_GIB = 10_000;

    private static final int WATCHES_MIN = 20_000;
    private static final int CLIENTS_PER_GIB = 4096;

    /** Kubernetes' largest clusters have 5,000 nodes, which one server may have to serve. */
    private static final int CLIENTS_MIN = 8192;

    /** The JVM's limit on macOS. */
    private static final int FILES_WITHOUT_PROC = 10_240;

    public int watches() {
        return inProportion(WATCHES_PER_GIB, WATCHES_MIN);
    }

    /**
     * The size of a cache of verified credentials. Nodes call in turn, so a cache that is too small
     * for them never hits.
     */
    public int credentials() {
        return inProportion(CLIENTS_PER_GIB, CLIENTS_MIN);
    }

    public int connections() {
        return Math.clamp(filesForConnections(), CLIENTS_MIN, credentials());
    }

    /** The other files are for the store, and for connections to kubelets and webhooks. */
    public long filesForConnections() {
        return filesMax / 4 * 3;
    }

    private int inProportion(int perGib, int min) {
        return Math.clamp((heapBytes >> 20) * perGib / 1024, min, Integer.MAX_VALUE);
    }

    /** The management beans know it too, but loading them would slow every command. */
    private static long readFilesMax() {
        try {
            var limit =
                    Pattern.compile("Max open files +(\\d+)")
                            .matcher(Files.readString(Path.of("/proc/self/limits")));
            return limit.find() ? Long.parseLong(limit.group(1)) : FILES_WITHOUT_PROC;
        } catch (IOException _) {
            return FILES_WITHOUT_PROC;
        }
    }
}
