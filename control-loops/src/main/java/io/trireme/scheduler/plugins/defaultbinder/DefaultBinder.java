package io.trireme.scheduler.plugins.defaultbinder;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Status;

/** Binds a pod through its {@code binding} subresource. */
public final class DefaultBinder implements Plugin.Bind {
    private final Handle handle;

    public DefaultBinder(Handle handle) {
        this.handle = handle;
    }

    @Override
    public Status bind(CycleState state, PodInfo pod, String nodeName) throws InterruptedException {
        handle.client()
                .resource(Pod.class)
                .bind(pod.namespace(), pod.key().name(), pod.uid(), nodeName);
        return Status.SUCCESS;
    }
}
