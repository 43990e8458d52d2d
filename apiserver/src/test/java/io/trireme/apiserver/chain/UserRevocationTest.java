package io.trireme.apiserver.chain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.GroupResource;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.users.CertificateId;
import io.trireme.api.users.UserCertificates;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.User;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

final class UserRevocationTest implements ObjectReader {
    private boolean loaded;
    private Optional<String> record = Optional.empty();
    private final UserRevocation revocation = new UserRevocation(this, () -> loaded);

    private static User presenting(String name) {
        return new User(
                name,
                "",
                List.of(User.MASTERS),
                new TreeMap<>(Map.of(CertificateId.EXTRA, List.of("1f@0"))));
    }

    @Test
    void emptyCacheAdmitsOnlyTheClustersOwnNames() {
        assertEquals(
                503,
                assertThrows(
                                ApiStatusException.class,
                                () -> revocation.isRevoked(presenting("ann")))
                        .status()
                        .code());
        assertFalse(revocation.isRevoked(presenting("kubernetes-admin")));
    }

    @Test
    void damagedRecordRejectsTheUser() {
        loaded = true;
        assertFalse(revocation.isRevoked(presenting("ann")));

        record = Optional.of("{");

        assertTrue(revocation.isRevoked(presenting("ann")));
    }

    @Override
    public Optional<ObjectNode> find(GroupResource resource, String namespace, String name) {
        return record.map(text -> {
            ObjectNode map = JsonNodeFactory.instance.objectNode();
            map.putObject("metadata").put("resourceVersion", "1");
            map.putObject("data").put(UserCertificates.KEY, text);
            return map;
        });
    }

    @Override
    public List<ObjectNode> list(GroupResource resource, String namespace) {
        return List.of();
    }

    @Override
    public AutoCloseable onChange(GroupResource resource, Runnable listener) {
        return () -> {};
    }
}
