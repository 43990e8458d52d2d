package io.trireme.node.kubelet.runtime;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;

import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;

import org.junit.jupiter.api.Test;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;

final class RuntimeMonitorTest {
    @Test
    void runtimeThatReportsItsStatusButCannotListIsDown() {
        InvocationHandler calls =
                (_, method, _) ->
                        switch (method.getName()) {
                            case "version" -> Cri.VersionResponse.getDefaultInstance();
                            case "findCgroupDriver" -> Optional.empty();
                            case "isCdiDisabled" -> false;
                            case "status" -> Cri.StatusResponse.getDefaultInstance();
                            default ->
                                    throw new CriException(
                                            CriException.Kind.DEADLINE_EXCEEDED,
                                            "DeadlineExceeded",
                                            "");
                        };
        var runtime =
                (ContainerRuntime)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {ContainerRuntime.class},
                                calls);

        try (var monitor = new RuntimeMonitor(runtime, new MetricRegistry())) {
            monitor.start(_ -> {}, () -> {});

            await().untilAsserted(() ->
                    assertEquals(
                            List.of("container runtime is down: it does not respond"),
                            monitor.health().problems()));
        }
    }
}
