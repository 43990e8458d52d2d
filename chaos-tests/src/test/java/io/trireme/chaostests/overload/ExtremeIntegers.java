package io.trireme.chaostests.overload;

import static org.awaitility.Awaitility.await;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Workloads ask for the largest number of pods, each in a namespace with a quota of five. */
final class ExtremeIntegers implements Load {
    private static final int QUOTA = 5;
    private static final String SELECTED =
            "\"replicas\":2147483647,\"selector\":{\"matchLabels\":{\"app\":\"huge\"}}";

    private record Workload(String group, String resource, String restartPolicy, String fields) {
        String json() {
            return """
            {"metadata":{"name":"huge"},"spec":{%s,"template":{
             "metadata":{"labels":{"app":"huge"}},
             "spec":{"restartPolicy":"%s",
              "containers":[{"name":"main","image":"example.test/app:1"}]}}}}\
            """
                    .formatted(fields, restartPolicy);
        }
    }

    private static final List<Workload> WORKLOADS =
            List.of(
                    new Workload(
                            "apps",
                            "statefulsets",
                            "Always",
                            SELECTED + ",\"podManagementPolicy\":\"Parallel\""),
                    new Workload("apps", "deployments", "Always", SELECTED),
                    new Workload("apps", "replicasets", "Always", SELECTED),
                    new Workload(
                            "batch",
                            "jobs",
                            "Never",
                            """
                            "parallelism":2147483647,"completions":2147483647,
                            "backoffLimit":2147483647\
                            """));

    @Override
    public void start(Scenario scenario) throws IOException, InterruptedException {
        for (var workload : WORKLOADS) {
            String namespace = workload.resource();
            var tenant = scenario.createTenant(namespace);
            scenario.admin()
                    .create(
                            Inputs.core(namespace, "resourcequotas"),
                            """
                            {"metadata":{"name":"few"},"spec":{"hard":{"pods":"%d"}}}\
                            """
                                    .formatted(QUOTA));
            String quota = Inputs.core(namespace, "resourcequotas") + "/few";
            await("the quota is in force")
                    .atMost(OverloadIT.LIMIT)
                    .until(() -> scenario.admin().read(quota).path("status").has("used"));
            tenant.create(
                    "/apis/%s/v1/namespaces/%s/%s"
                            .formatted(workload.group(), namespace, workload.resource()),
                    workload.json());
        }
    }

    @Override
    public void verify(Scenario scenario) {
        for (var workload : WORKLOADS) {
            String pods = Inputs.core(workload.resource(), "pods");
            await(workload.resource() + " fill their quota")
                    .pollInterval(Duration.ofSeconds(1))
                    .atMost(OverloadIT.LIMIT)
                    .until(() -> unfinished(scenario.admin().read(pods)), count -> count == QUOTA);
        }
    }

    /** A quota does not count the pods that have ended. */
    private static long unfinished(JsonNode pods) {
        return pods.required("items")
                .valueStream()
                .map(pod -> pod.at("/status/phase").asString(""))
                .filter(phase -> !phase.equals("Succeeded") && !phase.equals("Failed"))
                .count();
    }
}
