package io.trireme.scheduler.core;

import io.trireme.scheduler.framework.ExtensionPoint;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PluginRegistry;
import io.trireme.scheduler.framework.Profile;

import tools.jackson.databind.node.MissingNode;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The plugin instances of a profile, one per name. */
final class ProfilePlugins {
    private final Profile profile;
    private final Map<String, Plugin> byName = new LinkedHashMap<>();

    /**
     * @throws IllegalArgumentException naming what is wrong with the profile
     */
    ProfilePlugins(Profile profile, PluginRegistry registry, Handle handle) {
        this.profile = profile;
        for (ExtensionPoint point : ExtensionPoint.values()) {
            var seen = new HashSet<String>();
            for (String name : profile.pluginsAt(point)) {
                PluginRegistry.Entry entry =
                        registry.find(name)
                                .orElseThrow(
                                        () -> invalid("plugin \"" + name + "\" does not exist"));
                if (!entry.implementsPoint(point)) {
                    throw invalid("plugin \"" + name + "\" does not extend " + point.label());
                }
                if (!seen.add(name)) {
                    throw invalid("plugin \"" + name + "\" is enabled twice at " + point.label());
                }
                byName.computeIfAbsent(
                        name,
                        _ ->
                                entry.create(
                                        profile.arguments()
                                                .getOrDefault(name, MissingNode.getInstance()),
                                        handle));
            }
        }
        if (profile.pluginsAt(ExtensionPoint.QUEUE_SORT).size() != 1) {
            throw invalid("exactly one queue sort plugin is required");
        }
        if (profile.pluginsAt(ExtensionPoint.BIND).isEmpty()) {
            throw invalid("at least one bind plugin is required");
        }
    }

    private IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException(
                "profile \"" + profile.schedulerName() + "\": " + problem);
    }

    Map<String, Plugin> byName() {
        return byName;
    }

    <P extends Plugin> List<Enabled<P>> at(ExtensionPoint point, Class<P> type) {
        return profile.pluginsAt(point).stream()
                .map(name -> new Enabled<>(name, type.cast(byName.get(name)), profile.weight(name)))
                .toList();
    }
}
