package io.trireme.deploy.command;

import io.trireme.operations.restart.DrainLoss;

import picocli.CommandLine.Option;

import java.util.EnumSet;
import java.util.Set;

/** The options of every command that drains a node. */
public final class DrainOptions {
    @Option(
            names = "--delete-unmanaged-pods",
            description = "let a drain evict pods that have no controller; they are lost")
    private boolean unmanagedPods;

    @Option(
            names = "--delete-emptydir-data",
            description = "let a drain evict pods with emptyDir volumes; that data is lost")
    private boolean emptyDirData;

    public Set<DrainLoss> accepted() {
        var accepted = EnumSet.noneOf(DrainLoss.class);
        if (unmanagedPods) {
            accepted.add(DrainLoss.UNMANAGED_PODS);
        }
        if (emptyDirData) {
            accepted.add(DrainLoss.EMPTY_DIR_DATA);
        }
        return accepted;
    }
}
