package io.trireme.scheduler.core;

import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** A pod of the naive model: a template and what changes during the pod's life. */
final class ModelPod {
    /**
     * An affinity term.
     *
     * @param weight 0 if it is required
     * @param scope {@code own}, {@code all}, {@code team} (by namespace label) or a namespace
     */
    record Term(boolean anti, int weight, String key, String app, String scope) {
        String yaml() {
            String namespaces =
                    switch (scope) {
                        case "own" -> "";
                        case "all" -> "namespaceSelector: {}";
                        case "team" -> "namespaceSelector: {matchLabels: {team: red}}";
                        default -> "namespaces: [" + scope + "]";
                    };
            String term =
                    "{topologyKey: %s, labelSelector: {matchLabels: {app: %s}}, %s}"
                            .formatted(key, app, namespaces);
            return weight == 0 ? term : "{weight: %d, podAffinityTerm: %s}".formatted(weight, term);
        }
    }

    record Spread(
            boolean hard,
            String key,
            String app,
            int maxSkew,
            int minDomains,
            boolean honorsAffinity,
            boolean honorsTaints) {
        String yaml() {
            return "{whenUnsatisfiable: %s, topologyKey: %s, labelSelector: {matchLabels: {app: %s}}, maxSkew: %d, minDomains: %d, nodeAffinityPolicy: %s, nodeTaintsPolicy: %s}"
                    .formatted(
                            hard ? "DoNotSchedule" : "ScheduleAnyway",
                            key,
                            app,
                            maxSkew,
                            minDomains,
                            honorsAffinity ? "Honor" : "Ignore",
                            honorsTaints ? "Honor" : "Ignore");
        }
    }

    record Template(
            String app,
            int priority,
            int memory,
            boolean hostPort,
            boolean tolerant,
            String tier,
            boolean prefersGold,
            String image,
            List<Term> terms,
            List<Spread> spreads) {
        static Template random(RandomGenerator random) {
            var terms = new ArrayList<Term>();
            while (random.nextInt(5) < 2) {
                terms.add(
                        new Term(
                                random.nextBoolean(),
                                random.nextBoolean() ? 0 : 1 + random.nextInt(100),
                                pick(random, ModelNode.HOST, ModelNode.ZONE),
                                randomApp(random),
                                pick(random, "own", "own", "all", "team", "two")));
            }
            var spreads = new ArrayList<Spread>();
            for (String key : List.of(ModelNode.HOST, ModelNode.ZONE)) {
                if (random.nextInt(3) == 0) {
                    spreads.add(
                            new Spread(
                                    random.nextInt(3) > 0,
                                    key,
                                    randomApp(random),
                                    1 + random.nextInt(2),
                                    random.nextInt(4) == 0 ? 3 : 1,
                                    random.nextBoolean(),
                                    random.nextBoolean()));
                }
            }
            return new Template(
                    randomApp(random),
                    random.nextInt(3),
                    1 + random.nextInt(2),
                    random.nextInt(6) == 0,
                    random.nextInt(3) == 0,
                    pick(random, "", "", "", "gold"),
                    random.nextInt(3) == 0,
                    pick(random, "big", "small"),
                    terms,
                    spreads);
        }

        PodSpec toApi() {
            return TestCore.yaml(
                    PodSpec.class,
                    """
                    priority: %d
                    containers: [{name: c, image: %s, ports: [{hostPort: %d}]}]
                    tolerations: [%s]
                    nodeSelector: {%s}
                    topologySpreadConstraints: %s
                    affinity:
                      nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [%s]}
                      podAffinity: %s
                      podAntiAffinity: %s
                    """
                            .formatted(
                                    priority,
                                    image,
                                    hostPort ? 80 : 0,
                                    tolerant ? "{key: k, operator: Exists}" : "",
                                    tier.isEmpty() ? "" : "tier: " + tier,
                                    spreads.stream().map(Spread::yaml).toList(),
                                    prefersGold
                                            ? "{weight: 7, preference: {matchExpressions: [{key: tier, operator: In, values: [gold]}]}}"
                                            : "",
                                    affinity(false),
                                    affinity(true)));
        }

        private String affinity(boolean anti) {
            var byRequired =
                    terms.stream()
                            .filter(term -> term.anti == anti)
                            .collect(
                                    Collectors.partitioningBy(
                                            term -> term.weight == 0,
                                            Collectors.mapping(Term::yaml, Collectors.toList())));
            return "{requiredDuringSchedulingIgnoredDuringExecution: %s, preferredDuringSchedulingIgnoredDuringExecution: %s}"
                    .formatted(byRequired.get(true), byRequired.get(false));
        }
    }

    final String name;
    final String namespace;
    final Template template;
    String app;
    int cpu;
    boolean terminating;
    boolean bound;

    /** The node that it is bound to or assumed on. */
    String node = "";

    String nominated = "";

    ModelPod(String name, String namespace, Template template, int cpu) {
        this.name = name;
        this.namespace = namespace;
        this.template = template;
        this.app = template.app;
        this.cpu = cpu;
    }

    static String pick(RandomGenerator random, String... values) {
        return values[random.nextInt(values.length)];
    }

    static String randomApp(RandomGenerator random) {
        return pick(random, "web", "web", "db", "cache");
    }

    Pod toApi() {
        PodSpec spec = template.toApi();
        spec.setNodeName(bound ? node : null);
        var resources = new ResourceRequirements();
        resources.setRequests(
                Map.of(
                        "cpu",
                        new Quantity("" + cpu),
                        "memory",
                        new Quantity(template.memory + "Gi")));
        spec.getContainers().getFirst().setResources(resources);
        var status = new PodStatus();
        status.setNominatedNodeName(nominated);
        return new Pod(
                "v1",
                "Pod",
                new ObjectMetaBuilder()
                        .withNamespace(namespace)
                        .withName(name)
                        .withUid(name)
                        .withLabels(Map.of("app", app))
                        .withDeletionTimestamp(terminating ? "2020-01-01T00:00:00Z" : null)
                        .build(),
                spec,
                status);
    }
}
