package io.trireme.chaostests.nodes;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.fabric8.kubernetes.api.model.Pod;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** PostgreSQL's client, run from the nodes' gateway against a pod's address. */
record Psql(Programs gateway, String program) {
    static Psql of(RealNodes nodes) throws IOException, InterruptedException {
        String program =
                Programs.HOST
                        .run("sh", "-c", "ls /usr/lib/postgresql/*/bin/initdb | tail -n 1")
                        .out()
                        .strip();
        assertFalse(
                program.isEmpty(), "PostgreSQL is missing; install Debian's package postgresql");
        return new Psql(nodes.onGateway(), Path.of(program).resolveSibling("psql").toString());
    }

    /** The statement's rows; empty if it failed, or if its outcome is unknown. */
    Optional<List<String>> run(Pod pod, String statement) throws IOException, InterruptedException {
        if (pod == null || pod.getStatus().getPodIP() == null) {
            return Optional.empty();
        }
        var result =
                gateway.run(
                        "timeout",
                        "3",
                        program,
                        "--no-psqlrc",
                        "--quiet",
                        "--tuples-only",
                        "--no-align",
                        "--host=" + pod.getStatus().getPodIP(),
                        "--username=postgres",
                        "--command=" + statement);
        return result.success() ? Optional.of(result.out().lines().toList()) : Optional.empty();
    }
}
