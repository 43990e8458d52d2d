package io.trireme.node.kubelet.probe;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.ProbeState;
import io.trireme.node.kubelet.pod.Scene;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.task.Deadline;

import org.junit.jupiter.api.Test;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

final class ContainerProberTest {
    @Test
    void execProbesOfAPodTakeTurns() {
        var begun = new AtomicInteger();
        var finish = new CountDownLatch(1);
        InvocationHandler exec =
                (_, _, _) -> {
                    begun.incrementAndGet();
                    finish.await();
                    return Cri.ExecSyncResponse.getDefaultInstance();
                };
        var runtime =
                (ContainerRuntime)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {ContainerRuntime.class},
                                exec);
        Pod pod =
                Scene.pod(
                        "{'containers':[{'name':'a','readinessProbe':{'exec':{'command':['true']}}}]}");
        var probers = new ArrayList<ContainerProber>();
        try (var node = new FakeNode()) {
            var parts =
                    new ContainerProber.Parts(
                            new Checks(runtime, node.context.eventLoops()),
                            node.context.events(),
                            new Wakeup());
            for (int i = 0; i < 80; i++) {
                var target = new CheckTarget(pod.getSpec().getContainers().getFirst(), "c" + i, "");
                probers.add(new ContainerProber(parts, pod, "", target, Deadline.now()));
                probers.getLast().start(ProbeState.NOT_STARTED);
            }

            await().until(() -> begun.get() + parts.execs().getQueueLength() == 80);
            assertEquals(ContainerProber.POD_EXECS_MAX, begun.get());
            finish.countDown();
            await().until(() -> probers.stream().allMatch(prober -> prober.state().ready()));
        } finally {
            probers.forEach(ContainerProber::close);
        }
    }
}
