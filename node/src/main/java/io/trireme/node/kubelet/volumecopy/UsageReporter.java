package io.trireme.node.kubelet.volumecopy;

import com.google.common.collect.Comparators;

import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.node.kubelet.stats.DirectoryWalk;
import io.trireme.node.kubelet.volume.Blocking;
import io.trireme.node.kubelet.volume.LocalVolumeDirectories;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Tells the servers which volumes this node has, and how large they are. For one thread. */
final class UsageReporter {
    private static final Logger log = LoggerFactory.getLogger(UsageReporter.class);
    private static final Duration PERIOD_MIN = Duration.ofMinutes(1);
    private static final Duration PERIOD_MAX = Duration.ofMinutes(15);

    /** Measuring takes at most this part of the time. */
    private static final int PAUSE_FACTOR = 100;

    private final VolumeRoutesClient servers;
    private final LocalVolumeDirectories volumes;
    private Map<String, Long> measured = Map.of();
    private Deadline due = Deadline.now();
    private boolean sent;

    UsageReporter(VolumeRoutesClient servers, LocalVolumeDirectories volumes) {
        this.servers = servers;
        this.volumes = volumes;
    }

    /** Reports if that is due or the volumes are others, and returns the time until it is due. */
    Duration report() throws IOException, InterruptedException {
        Set<String> names = Blocking.read(volumes::names);
        if (!names.equals(measured.keySet()) || due.passed()) {
            var began = Deadline.now();
            measured = Blocking.read(() -> measure(names));
            sent = false;
            Duration pause =
                    Comparators.max(began.elapsed().multipliedBy(PAUSE_FACTOR), PERIOD_MIN);
            due = Deadline.in(names.isEmpty() ? PERIOD_MAX : Comparators.min(pause, PERIOD_MAX));
        }
        if (!sent) {
            try {
                servers.post(VolumeWork.USAGE, new VolumeWork.Usage(measured));
                sent = true;
            } catch (ApiClientException | ApiUnreachableException e) {
                // The servers are down, or their upgrade has not ended.
                log.atDebug().setCause(e).log("cannot report the local volumes");
                return Duration.ofSeconds(10);
            }
        }
        return due.left();
    }

    /** A report that equals the last one costs no write. */
    private static long rounded(long bytes) {
        return bytes & -Math.max(1, Long.highestOneBit(bytes) >> 6);
    }

    private Map<String, Long> measure(Set<String> names) throws IOException {
        var usedBytes = new TreeMap<String, Long>();
        for (String name : names) {
            DirectoryWalk.measure(volumes.directory().resolve(name), Instant.EPOCH)
                    .ifPresent(usage -> usedBytes.put(name, rounded(usage.usedBytes())));
        }
        return usedBytes;
    }
}
