package io.trireme.benchmarks.decisions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.codec.YamlTrees;
import io.trireme.client.json.ObjectCodec;

/** The kinds of pods that are measured, with their goals in pods per second. */
enum DecisionWorkload {
    PLAIN("plain", 20_000, ""),
    SPREAD(
            "topology spread",
            5_000,
            """
            topologySpreadConstraints: [
              {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: APP}}},
              {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: APP}}}]\
            """),
    ANTI_AFFINITY(
            "required anti-affinity",
            5_000,
            """
            affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
              {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: APP}}}]}}\
            """);

    static final int REPLICAS = 500;
    private static final int ZONES = 10;

    final String label;
    final int goal;
    private final String constraints;

    DecisionWorkload(String label, int goal, String constraints) {
        this.label = label;
        this.goal = goal;
        this.constraints = constraints.replace("\n", " ");
    }

    /** Each pod is decoded on its own and shares no object with its siblings. */
    Pod pod(int number) {
        int deployment = number / REPLICAS;
        return parse(
                Pod.class,
                """
                metadata: {namespace: default, name: pod-%1$d, uid: uid-%1$d, labels: {app: APP}}
                spec: {containers: [{name: c, image: 'app:1', resources: {requests: {cpu: %2$dm, memory: 128Mi}}}], tolerations: [
                  {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 300},
                  {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 300}], %3$s}
                """
                        .formatted(number, 100 + deployment, constraints)
                        .replace("APP", "app-" + deployment));
    }

    static Node node(int number) {
        return parse(
                Node.class,
                """
                metadata: {name: node-%1$d, labels: {kubernetes.io/hostname: node-%1$d, topology.kubernetes.io/zone: zone-%2$d}}
                spec: {}
                status: {allocatable: {cpu: '16', memory: 64Gi, pods: '110'}}
                """
                        .formatted(number, number % ZONES));
    }

    private static <T> T parse(Class<T> type, String yaml) {
        return ObjectCodec.fromTree(YamlTrees.parse(yaml.getBytes(UTF_8)).value(), type);
    }
}
