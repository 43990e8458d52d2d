package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.namespace;
import static io.trireme.controllers.accounttoken.TestSecrets.account;
import static io.trireme.controllers.accounttoken.TestSecrets.text;
import static io.trireme.controllers.accounttoken.TestSecrets.tokenSecret;
import static io.trireme.controllers.bootstraptoken.TestTokens.SIGNATURE;
import static io.trireme.controllers.bootstraptoken.TestTokens.clusterInfo;
import static io.trireme.controllers.bootstraptoken.TestTokens.joshua;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.trireme.client.DeleteOptions;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class TokenControllersTest {
    private final FakeCluster cluster = new FakeCluster();
    private final ControllerManagerConfig config =
            ControllerManagerConfig.of("a", "PEM")
                    .withKeys(
                            new ClusterKeys(
                                    Optional.empty(),
                                    Optional.of((account, secret) -> "signed for " + secret)));

    @BeforeEach
    void addNamespace() {
        cluster.server.add(namespace("shop"));
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private boolean gone(String secret) {
        return cluster.find(Secret.class, secret).isEmpty();
    }

    /** As recorded: filled, removed without an account, removed with its account. */
    @Test
    void tokenSecretLivesAsLongAsItsAccount() throws InterruptedException {
        try (var _ = cluster.openManager(config)) {
            cluster.server.add(account("robot"));
            cluster.server.add(tokenSecret("robot-token", "robot"));
            cluster.server.add(tokenSecret("nobody-token", "nobody"));
            eventually(() -> {
                Secret filled = cluster.find(Secret.class, "robot-token").orElseThrow();
                assertEquals("signed for robot-token", text(filled, "token"));
                assertTrue(gone("nobody-token"));
            });

            cluster.client
                    .resource(ServiceAccount.class)
                    .delete("shop", "robot", DeleteOptions.DEFAULT);

            eventually(() -> assertTrue(gone("robot-token")));
        }
    }

    @Test
    void accountForgetsADeletedToken() throws InterruptedException {
        cluster.server.add(account("robot", "robot-token", "other"));
        cluster.server.add(tokenSecret("robot-token", "robot"));
        try (var _ = cluster.openManager(config)) {
            eventually(() ->
                    assertEquals(
                            3,
                            cluster.find(Secret.class, "robot-token")
                                    .orElseThrow()
                                    .getData()
                                    .size()));

            cluster.client
                    .resource(Secret.class)
                    .delete("shop", "robot-token", DeleteOptions.DEFAULT);

            eventually(() ->
                    assertEquals(
                            List.of("other"),
                            cluster
                                    .find(ServiceAccount.class, "robot")
                                    .orElseThrow()
                                    .getSecrets()
                                    .stream()
                                    .map(one -> one.getName())
                                    .toList()));
        }
    }

    @Test
    void generatedTokenThatNobodyUsedForAYearEnds() {
        cluster.server.add(account("robot", "generated"));
        cluster.server.add(tokenSecret("generated", "robot"));
        cluster.server.add(tokenSecret("by-hand", "robot"));
        cluster.server.add(
                new ConfigMapBuilder()
                        .withNewMetadata()
                        .withNamespace("kube-system")
                        .withName("kube-apiserver-legacy-service-account-token-tracking")
                        .endMetadata()
                        .addToData("since", "2020-01-01")
                        .build());
        InstantSource later = InstantSource.offset(InstantSource.system(), Duration.ofDays(370));
        try (var _ = cluster.openManager(config, later)) {
            eventually(() ->
                    assertEquals(
                            later.instant().toString().substring(0, 10),
                            cluster.find(Secret.class, "generated")
                                    .orElseThrow()
                                    .getMetadata()
                                    .getLabels()
                                    .get("kubernetes.io/legacy-token-invalid-since")));
            assertEquals(
                    Map.of(),
                    cluster.find(Secret.class, "by-hand").orElseThrow().getMetadata().getLabels());
        }
    }

    @Test
    void clusterInfoIsSignedUntilTheTokenEndsAndTheTokenGoes() {
        cluster.server.add(clusterInfo());
        cluster.server.add(joshua(Instant.now().plusSeconds(2).toString()));
        try (var _ = cluster.openManager(config)) {
            eventually(() ->
                    assertEquals(
                            SIGNATURE,
                            cluster.find(ConfigMap.class, "cluster-info")
                                    .orElseThrow()
                                    .getData()
                                    .get("jws-kubeconfig-joshua")));
            eventually(() -> {
                assertTrue(gone("bootstrap-token-joshua"));
                assertEquals(
                        1,
                        cluster.find(ConfigMap.class, "cluster-info")
                                .orElseThrow()
                                .getData()
                                .size());
            });
        }
    }
}
