package io.trireme.node.kubelet.stats;

import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The runtime's statistics for one summary. The runtime is asked only when they are needed, and not
 * again after a failure, which the runtime monitor reports.
 */
final class RuntimeSurvey {
    private static final Logger LOG = LoggerFactory.getLogger(RuntimeSurvey.class);

    private final ContainerRuntime runtime;
    private Map<String, Cri.ContainerStats> containers;
    private boolean failed;

    RuntimeSurvey(ContainerRuntime runtime) {
        this.runtime = runtime;
    }

    Optional<FsStats> findImageFs(Instant now) throws InterruptedException {
        try {
            for (var images : runtime.imageFileSystems()) {
                var found = FileSystems.find(Path.of(images.getFsId().getMountpoint()), now);
                if (found.isPresent()) {
                    return Optional.of(
                            found.get()
                                    .withUsage(
                                            images.getUsedBytes().getValue(),
                                            images.getInodesUsed().getValue()));
                }
            }
        } catch (CriException e) {
            fail(e);
        }
        return Optional.empty();
    }

    Optional<Cri.ContainerStats> find(String containerId) throws InterruptedException {
        if (containers == null && !failed) {
            try {
                var byId = new HashMap<String, Cri.ContainerStats>();
                runtime.containerStats().forEach(one -> byId.put(one.getAttributes().getId(), one));
                containers = byId;
            } catch (CriException e) {
                fail(e);
            }
        }
        return failed ? Optional.empty() : Optional.ofNullable(containers.get(containerId));
    }

    Optional<CgroupUsage> findUsage(String containerId) throws InterruptedException {
        return find(containerId)
                .filter(stats -> stats.hasCpu() && stats.hasMemory())
                .map(stats ->
                        new CgroupUsage(
                                Instant.EPOCH.plusNanos(stats.getCpu().getTimestamp()),
                                stats.getCpu().getUsageCoreNanoSeconds().getValue(),
                                stats.getMemory().getUsageBytes().getValue(),
                                stats.getMemory().getWorkingSetBytes().getValue(),
                                stats.getMemory().getRssBytes().getValue(),
                                0,
                                stats.getMemory().getPageFaults().getValue(),
                                stats.getMemory().getMajorPageFaults().getValue(),
                                OptionalLong.empty()));
    }

    private void fail(CriException e) {
        failed = true;
        LOG.atDebug().setCause(e).log("the container runtime reports no statistics");
    }
}
