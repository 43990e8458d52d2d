package io.trireme.controllers.serviceaccount;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

import java.util.Optional;

class ServiceAccountPlanTest {
    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "plan.txt", delimiter = '|')
    void namespaceHasItsAccount(String name, String namespace, String account, String created) {
        Optional<ServiceAccount> present =
                Optional.ofNullable(account)
                        .map(state ->
                                new ServiceAccountBuilder()
                                        .withMetadata(metadata("default", state))
                                        .withAutomountServiceAccountToken(
                                                state.equals("changed") ? false : null)
                                        .build());

        var plan =
                ServiceAccountPlan.of(
                        new NamespaceBuilder().withMetadata(metadata("shop", namespace)).build(),
                        present);

        assertEquals(
                Optional.ofNullable(created),
                plan.map(ServiceAccount::getMetadata)
                        .map(one -> one.getNamespace() + "/" + one.getName()),
                name);
    }

    private static ObjectMeta metadata(String name, String state) {
        return new ObjectMetaBuilder()
                .withName(name)
                .withDeletionTimestamp(state.equals("going") ? "2026-01-01T00:00:00Z" : null)
                .build();
    }
}
