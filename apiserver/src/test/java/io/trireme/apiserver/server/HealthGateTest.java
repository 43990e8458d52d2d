package io.trireme.apiserver.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.Counter;

import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.http.StatusReplies;
import io.trireme.common.overload.LoadShedder;
import io.trireme.serving.http.RequestHandler;
import io.trireme.store.health.Health;
import io.trireme.store.health.Symptom;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;

final class HealthGateTest {
    private static final class HoldingHandler implements RequestHandler {
        @Override
        public void handle(ApiRequest request, Target target) {
            throw new AssertionError("no request is served here");
        }

        @Override
        public Optional<Place> enter(ApiRequest request) {
            var shedder = new LoadShedder(System::nanoTime, () -> {});
            return Optional.of(new Place(shedder.enter("flow", 0), 1));
        }
    }

    @ParameterizedTest
    @CsvSource({"self, true, false", "self, false, true", "peer, true, true"})
    void requestIsHeldUnlessItMustGoToAnotherServer(
            String unhealthy, boolean othersCanServe, boolean held) {
        var symptoms = new TreeMap<>(Map.of(unhealthy, new Symptom(Symptom.Kind.DISK, "stalled")));
        var health = new Health("self", symptoms, othersCanServe);
        try (var gate = new HealthGate(new HoldingHandler(), new StatusReplies(), new Counter())) {
            gate.start(() -> health, new CountDownLatch(1)::await, () -> {});

            assertEquals(held, gate.enter(ApiRequest.get("/api/v1/pods")).isPresent());
        }
    }
}
