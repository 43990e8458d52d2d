package io.trireme.benchmarks.controlplane;

import io.trireme.benchmarks.scheduling.SchedulingClient;

import java.io.IOException;
import java.nio.file.Path;

/** The compared systems, in the order in which they are started and measured. */
public enum Side {
    KUBERNETES("Kubernetes"),
    TRIREME("Trireme");

    public final String title;

    Side(String title) {
        this.title = title;
    }

    public Side other() {
        return this == TRIREME ? KUBERNETES : TRIREME;
    }

    /** Starts the control plane and waits until its API servers and a scheduler are ready. */
    public MeasuredControlPlane start(Path programs, Path parent)
            throws IOException, InterruptedException {
        return this == TRIREME
                ? TriremeControlPlane.start(parent, SchedulingClient.SETTINGS)
                : StockControlPlane.start(programs, parent);
    }
}
