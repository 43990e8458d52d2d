package io.trireme.operations.status;

import java.util.Optional;

/** The processes of one real node of a local cluster. A pid is empty while its process is down. */
public record LocalNodeStatus(
        String name,
        String address,
        Optional<Long> init,
        Optional<Long> containerd,
        Optional<Long> agent) {}
