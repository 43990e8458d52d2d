package io.trireme.client.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.json.ObjectCodec;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

final class FenceDeclarationTest {
    private static final String STORED =
            """
            {"metadata": {"annotations": {"other": "kept", "trireme.io/fence-renewal": "1500",
               "trireme.io/fence-seconds": "17", "trireme.io/fence-pods": "a,b", "trireme.io/fence-revoked": "c"}},
             "spec": {"renewTime": "1970-01-01T00:00:01.500999Z"}}\
            """;

    private final Lease lease = ObjectCodec.read(STORED.getBytes(UTF_8), Lease.class);

    @Test
    void revocationMovesAPodFromOneListToTheOther() {
        FenceDeclaration.of(lease).revoke(List.of("a")).writeTo(lease);

        assertEquals(
                new FenceDeclaration(
                        Duration.ofSeconds(17),
                        new TreeSet<>(Set.of("b")),
                        new TreeSet<>(Set.of("a", "c"))),
                FenceDeclaration.of(ObjectCodec.read(ObjectCodec.write(lease), Lease.class)));
    }

    @Test
    void renewalByAStockKubeletVoidsTheDeclaration() {
        lease.getSpec().setRenewTime(lease.getSpec().getRenewTime().plusSeconds(10));

        assertEquals(FenceDeclaration.NONE, FenceDeclaration.of(lease));
        assertEquals(Set.of("c"), FenceDeclaration.revokedIn(lease));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "-1", "17s", "99999999999999999999"})
    void invalidDurationDeclaresNothing(String seconds) {
        lease.getMetadata().getAnnotations().put("trireme.io/fence-seconds", seconds);

        assertEquals(FenceDeclaration.NONE, FenceDeclaration.of(lease));
    }

    @Test
    void emptyDeclarationLeavesOnlyOtherAnnotations() {
        FenceDeclaration.NONE.writeTo(lease);

        assertEquals(Map.of("other", "kept"), lease.getMetadata().getAnnotations());
    }

    @Test
    void agentThatKnowsOnlyThePodFenceGuardsNothing() {
        var pods = new TreeSet<>(Set.of("a"));
        new FenceDeclaration(Duration.ofSeconds(32), pods, new TreeSet<>(), pods).writeTo(lease);
        assertEquals(pods, FenceDeclaration.of(lease).guarded());

        lease.getSpec().setRenewTime(lease.getSpec().getRenewTime().plusSeconds(1));
        lease.getMetadata().getAnnotations().put("trireme.io/fence-renewal", "2500");

        assertEquals(pods, FenceDeclaration.of(lease).pods());
        assertEquals(Set.of(), FenceDeclaration.of(lease).guarded());
    }

    @Test
    void renewalThatCarriesTheMarkAlongIsNotRestored() {
        FenceDeclaration.of(lease).asRestored().writeTo(lease);
        assertTrue(FenceDeclaration.of(lease).restored());

        lease.getSpec().setRenewTime(lease.getSpec().getRenewTime().plusSeconds(1));
        lease.getMetadata().getAnnotations().put("trireme.io/fence-renewal", "2500");

        assertEquals(Set.of("a", "b"), FenceDeclaration.of(lease).pods());
        assertFalse(FenceDeclaration.of(lease).restored());
    }
}
