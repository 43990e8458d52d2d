package io.trireme.apiserver.server;

import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.chain.RequestChain;

import org.awaitility.Awaitility;

import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/** Brings the bootstrap roles and the APIServices into a registry of a test. */
public final class BootstrapRoles {
    private BootstrapRoles() {}

    /** Returns when all of them are stored and readable, with the checks that say so. */
    public static SortedMap<String, String> write(RequestChain chain, ObjectReader objects) {
        var checks = new TreeMap<String, String>();
        checks.putAll(write(BootstrapPolicy.plan(), chain, objects));
        checks.putAll(write(LocalApiServices.plan(BuiltInKinds.definitions()), chain, objects));
        return checks;
    }

    private static SortedMap<String, String> write(
            BootstrapPlan plan, RequestChain chain, ObjectReader objects) {
        try (var bootstrap =
                new PolicyBootstrap(plan, chain::handle, objects, () -> true, () -> true)) {
            bootstrap.start();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .until(() ->
                            bootstrap.readiness().checks().values().stream()
                                    .allMatch(String::isEmpty));
            return bootstrap.readiness().checks();
        }
    }
}
