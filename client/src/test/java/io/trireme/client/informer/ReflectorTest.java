package io.trireme.client.informer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceType;
import io.trireme.client.testing.FakeApiServer;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Runs in the test's thread, without a pause. */
class ReflectorTest {
    /** ConfigMaps that may hold anything. */
    private static final ResourceType<GenericKubernetesResource> UNCHECKED =
            new ResourceType<>(GenericKubernetesResource.class, "", "v1", "configmaps", true);

    private final FakeApiServer server = new FakeApiServer(InstantSource.system());
    private final ApiClient client = new ApiClient(server);
    private final DeltaQueue<ConfigMap> queue = new DeltaQueue<>();
    private final Random random = new Random(1);
    private final List<Duration> pauses = new ArrayList<>();

    private Reflector<ConfigMap> reflector(ReflectorBackoff.Sleep sleep) {
        server.refuseInitialEvents();
        var metrics = new MetricRegistry();
        return new Reflector<>(
                client.resource(ConfigMap.class),
                InformerOptions.ALL,
                new ObjectTransform<>(_ -> {}),
                queue,
                new FirstReads(),
                new ReflectorBackoff("configmaps", random, metrics, sleep),
                metrics);
    }

    /** Has something happen between the read of the full state and the watch that follows it. */
    private void beforeEachWatch(Runnable event) {
        server.intercept(call -> {
            String path = call.pathAndQuery();
            if (path.contains("watch=true") && !path.contains("sendInitialEvents=true")) {
                event.run();
            }
        });
    }

    private static GenericKubernetesResource map(String name, Object data) {
        var map = new GenericKubernetesResource();
        map.setMetadata(new ObjectMetaBuilder().withNamespace("default").withName(name).build());
        map.setAdditionalProperty("data", data);
        return map;
    }

    /** A large list may take longer than the server remembers what happened meanwhile. */
    @Test
    void fullStateThatIsLostAgainAndAgainIsReadEverMoreSeldom() {
        beforeEachWatch(() -> {
            var _ = server.add(UNCHECKED, map("a" + server.revision(), Map.of()));
            server.compact();
        });
        var reflector =
                reflector(pause -> {
                    pauses.add(pause);
                    if (pauses.size() == 5) {
                        throw new InterruptedException("enough");
                    }
                });

        assertThrows(InterruptedException.class, reflector::run);

        assertTrue(pauses.getFirst().toMillis() < 800, pauses::toString);
        for (int i = 1; i < pauses.size(); i++) {
            assertTrue(pauses.get(i).toMillis() >= 800 << (i - 1), pauses::toString);
        }
    }

    @Test
    void reflectorsThatLostTheSameVersionListAgainAtDifferentTimes() {
        beforeEachWatch(() -> {
            var _ = server.add(UNCHECKED, map("a" + server.revision(), Map.of()));
            server.compact();
        });

        assertFirstPausesSpreadOver(0, 800);
    }

    @Test
    void reflectorsThatLostTheirServerComeBackAtDifferentTimes() {
        server.intercept(_ -> {
            throw ApiUnreachableException.withoutEffect("it restarts", null);
        });

        assertFirstPausesSpreadOver(800, 1600);
    }

    /** Of a hundred reflectors some come in each tenth of a second, and in none a quarter. */
    private void assertFirstPausesSpreadOver(long fromMillis, long untilMillis) {
        var byTenth = new TreeMap<Long, Integer>();
        for (int i = 0; i < 100; i++) {
            var reflector =
                    reflector(pause -> {
                        byTenth.merge(pause.toMillis() / 100, 1, Integer::sum);
                        throw new InterruptedException("enough");
                    });
            assertThrows(InterruptedException.class, reflector::run);
        }

        assertEquals(
                LongStream.range(fromMillis / 100, untilMillis / 100).boxed().toList(),
                List.copyOf(byTenth.keySet()));
        assertTrue(Collections.max(byTenth.values()) < 25, byTenth::toString);
    }

    /** Such as a custom resource without a schema may hold. */
    @Test
    void objectThatCannotBeReadIsTakenOnceItIsRepaired() throws InterruptedException {
        var reflector =
                reflector(pause -> {
                    pauses.add(pause);
                    if (pauses.size() == 2) {
                        throw new InterruptedException("still not read");
                    }
                    var _ = client.resource(UNCHECKED).update(map("a", Map.of("k", "3")));
                });
        beforeEachWatch(() -> {
            if (pauses.isEmpty()) {
                var _ = server.add(UNCHECKED, map("a", "three"));
            } else {
                reflector.close();
            }
        });

        reflector.run();

        assertEquals(1, pauses.size());
        var state = queue.take().orElseThrow().replacement().orElseThrow();
        assertEquals(Map.of("k", "3"), state.get(new ObjectKey("default", "a")).getData());
    }
}
