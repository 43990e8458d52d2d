package io.trireme.chaostests.overload;

import java.io.IOException;
import java.time.Duration;

/** The cluster has 400 CRDs, and a tenant keeps fetching their OpenAPI documents. */
final class ManyDefinitions implements Load {
    private RepeatingClients version2;
    private RepeatingClients version3;

    @Override
    public void start(Scenario scenario) throws IOException, InterruptedException {
        int count = scenario.scaled(400);
        Inputs.createDefinitions(scenario.admin(), count);
        var tenant = scenario.createTenant("schemas");
        version2 =
                scenario.repeat(
                        "OpenAPI v2", 6, Duration.ofSeconds(5), _ -> tenant.get("/openapi/v2"));
        version3 =
                scenario.repeat(
                        "OpenAPI v3",
                        6,
                        Duration.ofSeconds(1),
                        n -> tenant.get("/openapi/v3/apis/" + Inputs.group(n % count) + "/v1"));
    }

    @Override
    public void verify(Scenario scenario) {
        Scenario.awaitStatus(version2, 200);
        Scenario.awaitStatus(version3, 200);
    }
}
