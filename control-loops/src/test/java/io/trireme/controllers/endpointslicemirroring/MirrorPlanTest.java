package io.trireme.controllers.endpointslicemirroring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.EndpointAddress;
import io.fabric8.kubernetes.api.model.EndpointAddressBuilder;
import io.fabric8.kubernetes.api.model.EndpointSubset;
import io.fabric8.kubernetes.api.model.EndpointSubsetBuilder;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.EndpointsBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.controllers.Words;
import io.trireme.controllers.service.Backends;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

class MirrorPlanTest {
    private static final Service WITHOUT_SELECTOR =
            Backends.service(spec -> spec.withSelector(null));

    /** As recorded: two subsets with the same port, one of them IPv6. */
    private static final String RECORDED =
            "8080 198.51.100.1 198.51.100.2 !198.51.100.3; 8080 2001:db8::1";

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "plan.txt", delimiter = '|')
    void slicesSayWhatTheEndpointsSay(
            String name, String before, String now, String create, String update, String delete) {
        List<EndpointSlice> stored =
                Backends.written(MirrorPlan.of(endpoints(before), List.of()).changes(), List.of());

        var changes = MirrorPlan.of(endpoints(now), stored).changes();

        assertEquals(create, Words.cell("; ", Backends.texts(changes.create()).stream()), name);
        assertEquals(update, Words.cell("; ", Backends.texts(changes.update()).stream()), name);
        assertEquals(delete, Words.cell("; ", Backends.texts(changes.delete()).stream()), name);
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "mirrored.txt", delimiter = '|')
    void onlyEndpointsKeptByOthersAreMirrored(
            String name, boolean selector, String labels, String annotations, boolean mirrored) {
        Endpoints endpoints =
                endpoints()
                        .editMetadata()
                        .addToLabels(Words.pairs(labels))
                        .addToAnnotations(Words.pairs(annotations))
                        .endMetadata()
                        .build();
        Service service = selector ? Backends.service(_ -> {}) : WITHOUT_SELECTOR;

        assertEquals(mirrored, MirrorPlan.isMirrored(endpoints, service), name);
    }

    @Test
    void sliceHasTheLabelsAndAnnotationsOfItsOwner() {
        var changes = MirrorPlan.of(endpoints(RECORDED), List.of()).changes();

        var metadata = changes.create().getFirst().getMetadata();
        assertEquals(
                Map.of(
                        "l",
                        "1",
                        "kubernetes.io/service-name",
                        "web",
                        "endpointslice.kubernetes.io/managed-by",
                        "endpointslicemirroring-controller.k8s.io"),
                metadata.getLabels());
        assertEquals(Map.of("a", "1"), metadata.getAnnotations());
        assertEquals("Endpoints", metadata.getOwnerReferences().getFirst().getKind());
    }

    @Test
    void aThousandAddressesOfASubsetAreMirrored() {
        List<EndpointAddress> many =
                IntStream.range(0, 1003)
                        .mapToObj(i -> address("10.1.%d.%d".formatted(i / 250, i % 250)))
                        .toList();
        Endpoints crowd = endpoints().addNewSubset().withAddresses(many).endSubset().build();

        var plan = MirrorPlan.of(crowd, List.of());

        assertEquals(1000, plan.changes().create().getFirst().getEndpoints().size());
        assertEquals(3, plan.skipped());
    }

    private static EndpointAddress address(String ip) {
        return new EndpointAddressBuilder().withIp(ip).build();
    }

    private static Endpoints endpoints(String cell) {
        EndpointsBuilder endpoints = endpoints();
        for (Words words : Words.each(cell == null ? null : cell.replace("recorded", RECORDED))) {
            if (words.has("annotated")) {
                endpoints.editMetadata().addToAnnotations("a", "2").endMetadata();
            } else if (words.has("going")) {
                endpoints
                        .editMetadata()
                        .withDeletionTimestamp("2026-01-01T00:00:00Z")
                        .endMetadata();
            } else {
                endpoints.addToSubsets(subset(words));
            }
        }
        return endpoints.build();
    }

    private static EndpointSubset subset(Words words) {
        int port = Integer.parseInt(words.first());
        var subset =
                new EndpointSubsetBuilder()
                        .addNewPort(null, port == 53 ? "dns" : "http", port, "TCP");
        for (String ip : words.all().subList(1, words.all().size())) {
            if (ip.startsWith("!")) {
                subset.addToNotReadyAddresses(address(ip.substring(1)));
            } else {
                subset.addToAddresses(address(ip));
            }
        }
        return subset.build();
    }

    private static EndpointsBuilder endpoints() {
        return new EndpointsBuilder()
                .withNewMetadata()
                .withName("web")
                .withNamespace("shop")
                .withUid("e1")
                .withLabels(Map.of("l", "1"))
                .withAnnotations(
                        Map.of("a", "1", "kubectl.kubernetes.io/last-applied-configuration", "{}"))
                .endMetadata();
    }
}
