package io.trireme.scheduler.core;

import io.trireme.scheduler.framework.Plugin;

/** A plugin at one extension point of a profile. */
record Enabled<P extends Plugin>(String name, P plugin, int weight) {}
