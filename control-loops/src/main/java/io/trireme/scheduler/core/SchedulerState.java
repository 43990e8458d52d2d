package io.trireme.scheduler.core;

import io.trireme.scheduler.framework.Extender;

import java.util.List;
import java.util.Map;

/**
 * The state that all profiles share.
 *
 * @param waits by pod uid; any thread may read it
 */
record SchedulerState(
        Environment environment,
        List<Extender> extenders,
        ClusterCache cache,
        Nominations nominations,
        Map<String, BindingWait> waits,
        Map<Class<?>, Object> pluginState) {}
