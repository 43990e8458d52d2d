package io.trireme.node.kubelet.image;

import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.Problem;

import java.time.Duration;

/** The state of an image that a container needs. */
public sealed interface ImageOutcome {
    record Ready(Cri.Image image) implements ImageOutcome {}

    /** The worker is woken when the pull ends. */
    record Pulling() implements ImageOutcome {}

    /** The container waits with this reason, and the worker asks again after the delay. */
    record Unavailable(Problem problem, Duration retryAfter) implements ImageOutcome {}
}
