package io.trireme.node.kubelet.stats;

import java.util.List;

/** The machine's size and its cgroups, the root first. */
public record MachineSample(long cores, long memoryBytes, List<CgroupSample> cgroups) {
    public MachineSample {
        cgroups = List.copyOf(cgroups);
    }
}
