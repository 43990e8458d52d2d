package io.trireme.scheduler.plugins.prioritysort;

import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;

/** Schedules pods of higher priority first. */
public final class PrioritySort implements Plugin.QueueSort {
    @Override
    public int compare(PodInfo one, PodInfo other) {
        return Integer.compare(other.priority(), one.priority());
    }
}
