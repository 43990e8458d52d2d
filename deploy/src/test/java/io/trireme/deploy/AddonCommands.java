package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.eventually;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;

import tools.jackson.databind.JsonNode;

import java.util.stream.Stream;

/** The command {@code trireme addon} for one cluster. */
record AddonCommands(TestCluster cluster) {
    /** Waits for the cluster version that add-ons need, which follows readiness. */
    static AddonCommands onceAllowed(TestCluster cluster) {
        var addons = new AddonCommands(cluster);
        eventually().untilAsserted(() -> addons.run(0, "enable", "ingress", "--dry-run"));
        return addons;
    }

    /** Runs the command, and returns all that it printed. */
    String run(int exitCode, String... arguments) {
        var all = Stream.concat(Stream.of("addon"), Stream.of(arguments));
        return cluster.run(exitCode, all.toArray(String[]::new));
    }

    JsonNode status(String name) {
        return Json.parse(run(0, "list", "-o=json").getBytes(UTF_8))
                .path("addons")
                .valueStream()
                .filter(one -> one.path("name").asString().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
