package io.trireme.node.kubelet.status;

import java.io.IOException;

/** A test that fails unless the node can create a pod's cgroup. */
@FunctionalInterface
public interface CgroupProbe {
    void run() throws IOException, InterruptedException;
}
