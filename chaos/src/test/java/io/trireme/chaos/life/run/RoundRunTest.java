package io.trireme.chaos.life.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaos.history.Endpoints;
import io.trireme.chaos.life.LifeCluster;
import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.Activity;
import io.trireme.chaos.life.plan.PlanText;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.run.Progress;

import org.junit.jupiter.api.Test;

import java.io.PrintWriter;
import java.io.Writer;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import javax.net.ssl.SSLContext;

final class RoundRunTest {
    /** An operation that begins, and whose attempt at the given time fails. */
    private record Failing(StepType type, Duration attempted) implements Step {
        @Override
        public void run(StepContext context) {
            context.begin();
            context.cancelBegin(attempted);
        }
    }

    @Test
    void operationCountsOnlyIfItBeganBeforeTheAttemptThatFailed() throws Exception {
        URI unused = URI.create("https://server.invalid");
        var endpoints =
                new Endpoints(
                        unused, new TreeMap<>(Map.of("server-1", unused)), SSLContext.getDefault());
        var cluster =
                (LifeCluster)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {LifeCluster.class},
                                (_, _, _) -> endpoints);
        var journal = new Journal(new Progress(new PrintWriter(Writer.nullWriter())));
        var round =
                new RoundRun(
                        PlanText.parse("round\nadd-on\nrestart").rounds().getFirst(),
                        cluster,
                        journal,
                        new Credentials(cluster, journal));

        assertTrue(
                round.run(
                        Map.of(
                                StepTypes.ADD_ON,
                                new Failing(StepTypes.ADD_ON, Duration.ZERO),
                                StepTypes.RESTART,
                                new Failing(StepTypes.RESTART, Duration.ofDays(1)))));

        assertEquals(
                List.of(StepTypes.RESTART),
                round.activities().stream().map(Activity::type).toList());
    }
}
