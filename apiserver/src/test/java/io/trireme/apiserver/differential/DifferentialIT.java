package io.trireme.apiserver.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Compares with the kube-apiserver that {@code -Ddifferential.apiserver} names. {@code
 * -Ddifferential.seed} and {@code -Ddifferential.density} choose the {@link Workload}; {@code
 * -Dgolden.rewrite} records the {@link Digests} instead.
 */
@Tag("on-request")
@EnabledIfSystemProperty(
        named = "differential.apiserver",
        matches = ".+",
        disabledReason = "needs -Ddifferential.apiserver=PATH of a kube-apiserver 1.36")
class DifferentialIT {
    private static final boolean RECORD = System.getProperty("golden.rewrite") != null;

    private final List<String> digests = new ArrayList<>();
    private final List<String> differing = new ArrayList<>();

    @Test
    void dryRunsGetTheSameResponses(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        Workload workload =
                RECORD
                        ? Digests.WORKLOAD
                        : new Workload(
                                Long.getLong("differential.seed", 2),
                                Integer.getInteger("differential.density", 50));
        try (var kubernetes = new KubeApiServer(directory);
                var trireme = new TriremeServer()) {
            kubernetes.start(Path.of(System.getProperty("differential.apiserver")));
            assertEquals(36, kubernetes.minorVersion(), "the minor version of kube-apiserver");
            workload.run(
                    List.of(kubernetes, trireme),
                    request -> compare(request, kubernetes.send(request), trireme.send(request)));
        }
        if (RECORD) {
            Digests.write(Digests.DRY_RUNS, digests);
        }
        assertEquals(
                "",
                String.join("\n", differing),
                differing.size() + " of " + digests.size() + " differ in " + workload);
    }

    private void compare(Request request, Response reference, Response response) {
        var missing = new TreeSet<>(Findings.of(request, reference));
        var surplus = new TreeSet<>(Findings.of(request, response));
        surplus.removeIf(missing::remove);
        boolean equal = missing.isEmpty() && surplus.isEmpty() && response.status() != 500;
        boolean accepted = !equal && Findings.isAccepted(request, reference, response);
        digests.add(accepted ? Digests.SKIPPED : Digests.of(request, reference));
        if (!equal && !accepted) {
            differing.add(
                    request
                            + "\n    only Kubernetes: "
                            + missing
                            + "\n    only Trireme: "
                            + surplus);
        }
    }
}
