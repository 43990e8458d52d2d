package io.trireme.scheduler.queue;

import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.QueueingHint;
import io.trireme.scheduler.framework.Status;

import java.util.List;

/** The plugins of a profile, as the queue needs them. */
public interface QueuePlugins {
    String profileName();

    Status preEnqueue(PodInfo pod);

    /** The changes that may help a pod that this plugin or extender rejected. */
    List<QueueingHint<?>> queueingHints(String plugin);
}
