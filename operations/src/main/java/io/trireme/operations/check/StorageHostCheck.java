package io.trireme.operations.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.controllers.workload.NodeStates;
import io.trireme.operations.check.StorageReport.Finding;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;

/** The search for what hosts lack for a storage engine, with a privileged pod on each. */
record StorageHostCheck(NamespacePods pods, StorageEngine engine) {
    private static final String PATH =
            "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    private static final Pattern LINE =
            Pattern.compile("(?m)^([a-z-]+)\\|(passed|warning|failed)\\|(.*)\\|(.*)$");

    StorageReport run(List<Node> nodes) throws InterruptedException {
        var findings = new ConcurrentSkipListMap<Integer, List<Finding>>();
        Parallel.forEach(
                nodes.size(), index -> findings.put(index, check(nodes.get(index), index)));
        return StorageReport.of("", findings.values().stream().flatMap(List::stream).toList());
    }

    private List<Finding> check(Node node, int index) throws InterruptedException {
        String name = node.getMetadata().getName();
        try {
            if (!NodeStates.ready(node)) {
                throw new IOException("the node is not Ready");
            }
            Pod pod = pods.awaitReady(pods.create(hostPod("host-" + index, name)));
            return parse(
                    name,
                    pods.exec(
                            pod,
                            List.of(
                                    "nsenter",
                                    "-t",
                                    "1",
                                    "-m",
                                    "--",
                                    "/usr/bin/env",
                                    PATH,
                                    "sh",
                                    "-c",
                                    script(),
                                    "storage-host",
                                    engine.name(),
                                    pod.getMetadata().getUid())));
        } catch (IOException e) {
            return List.of(
                    Finding.failed(
                            name,
                            "host",
                            e.getMessage(),
                            "run `trireme check --node " + name + "`"));
        }
    }

    /** Mounts no host path: a copy of the host's mounts would keep other pods' volumes in use. */
    private static Pod hostPod(String name, String node) {
        return ProbePod.of(name, node)
                .edit()
                .editSpec()
                .withHostPID(true)
                .editFirstContainer()
                .withNewSecurityContext()
                .withPrivileged(true)
                .endSecurityContext()
                .endContainer()
                .endSpec()
                .build();
    }

    static String script() throws IOException {
        return Resources.toString(
                Resources.getResource(StorageHostCheck.class, "storage-host.sh"), UTF_8);
    }

    static List<Finding> parse(String node, String output) throws IOException {
        List<Finding> findings =
                LINE.matcher(output)
                        .results()
                        .map(line ->
                                new Finding(
                                        node,
                                        line.group(1),
                                        StorageReport.Result.valueOf(line.group(2)),
                                        line.group(3),
                                        line.group(4)))
                        .toList();
        if (findings.isEmpty()) {
            throw new IOException("the probe printed no result");
        }
        return findings;
    }
}
