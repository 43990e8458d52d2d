package io.trireme.server.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.trireme.api.codec.YamlTrees;
import io.trireme.client.json.ObjectCodec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One case of the scheduler's recorded scores.
 *
 * @param objects the nodes, their pods and Services
 * @param decisions how many such pods were placed, one after the other, until the scores were read
 * @param scores by node and plugin, after weighting
 */
record RecordedScores(
        String title,
        List<HasMetadata> objects,
        Pod pod,
        int decisions,
        Map<String, Map<String, Long>> scores) {
    private static final Pattern NODE =
            Pattern.compile(
                    " +(\\w+): cpu (\\S+) memory (\\S+)(?: labels \\{(.*)})?(?: taints (\\[.*]))?"
                            + "(?: images \\{(\".*\"): (\\d+)})?");
    private static final Pattern POD =
            Pattern.compile(
                    " +(\\w+) on (\\w+): labels (\\{.*?}) requests (\\{.*?})(?: \\{(.*)})?");
    private static final Pattern SERVICE =
            Pattern.compile(" +\\(and a Service with selector (.*)\\)");

    static List<RecordedScores> read(Path file) throws IOException {
        return Stream.of(Files.readString(file).split("(?m)^=== ", -1))
                .skip(1)
                .map(RecordedScores::parse)
                .toList();
    }

    private static RecordedScores parse(String text) {
        String[] parts = text.split("(?m)^--- (?!chosen).*\n|^--- chosen in ", -1);
        String title = parts[0].strip();
        return new RecordedScores(
                title,
                (parts[1] + parts[2]).lines().map(RecordedScores::object).toList(),
                yaml(Pod.class, parts[3]),
                title.contains("the pods stay") ? Integer.parseInt(parts[5].split(" ", 2)[0]) : 1,
                table(parts[4].lines().map(line -> line.strip().split(" +", -1)).toList()));
    }

    /** Only a title mentions the GPUs, which are not scored. */
    private static HasMetadata object(String line) {
        var node = NODE.matcher(line);
        if (node.matches()) {
            return yaml(
                    Node.class,
                    """
                    metadata: {name: '%1$s', labels: {kubernetes.io/hostname: '%1$s', %4$s}}
                    spec: {taints: %5$s}
                    status:
                      allocatable: {cpu: '%2$s', memory: %3$s, pods: '30', example.com/gpu: '8'}
                      images: [%6$s]
                    """
                            .formatted(
                                    node.group(1),
                                    node.group(2),
                                    node.group(3),
                                    Objects.requireNonNullElse(node.group(4), ""),
                                    Objects.requireNonNullElse(node.group(5), "[]"),
                                    node.group(6) == null
                                            ? ""
                                            : "{names: [%s], sizeBytes: %s}"
                                                    .formatted(node.group(6), node.group(7))));
        }
        var pod = POD.matcher(line);
        if (pod.matches()) {
            return yaml(
                    Pod.class,
                    """
                    metadata: {name: %s, namespace: default, labels: %s}
                    spec: {nodeName: %s, containers: [{name: c, resources: {requests: %s}}], %s}
                    """
                            .formatted(
                                    pod.group(1),
                                    pod.group(3),
                                    pod.group(2),
                                    pod.group(4),
                                    Objects.requireNonNullElse(pod.group(5), "")));
        }
        var service = SERVICE.matcher(line);
        if (service.matches()) {
            return yaml(
                    Service.class,
                    "{metadata: {name: s, namespace: default}, spec: {selector: %s}}"
                            .formatted(service.group(1)));
        }
        throw new IllegalArgumentException("not understood: " + line);
    }

    /** The first row names the nodes, and the last has the totals. */
    private static Map<String, Map<String, Long>> table(List<String[]> rows) {
        var scores = new TreeMap<String, Map<String, Long>>();
        for (String[] row : rows.subList(1, rows.size() - 1)) {
            for (int column = 1; column < row.length; column++) {
                scores.computeIfAbsent(rows.getFirst()[column], _ -> new TreeMap<>())
                        .put(row[0], Long.parseLong(row[column]));
            }
        }
        return scores;
    }

    private static <T> T yaml(Class<T> type, String text) {
        return ObjectCodec.fromTree(YamlTrees.parse(text.getBytes(UTF_8)).value(), type);
    }
}
