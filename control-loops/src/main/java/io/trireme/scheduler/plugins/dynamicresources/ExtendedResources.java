package io.trireme.scheduler.plugins.dynamicresources;

import static io.trireme.api.kinds.Fields.text;

import io.trireme.controllers.device.DeviceClass;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.PodInfo;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The extended resources that stand for a DeviceClass (KEP-5004). They are allocated on nodes that
 * do not offer them as a device plugin does. Only the scheduling thread changes it, so all plugins
 * of a cycle agree.
 */
public final class ExtendedResources {
    private static final String IMPLICIT_PREFIX = "deviceclass.resource.kubernetes.io/";

    /** Of several classes for one resource the newest wins, and then the first by name. */
    private static final Comparator<DeviceClass> PRECEDENCE =
            Comparator.<DeviceClass, String>comparing(
                            one -> one.getMetadata().getCreationTimestamp())
                    .reversed()
                    .thenComparing(DeviceClass::name);

    private final Set<String> allocatingProfiles = new HashSet<>();
    private final Map<String, DeviceClass> byUid = new HashMap<>();

    /** Rebuilt on demand after a change. */
    private final Map<String, String> classByResource = new HashMap<>();

    private ExtendedResources() {}

    public static ExtendedResources of(Handle handle) {
        return handle.shared(ExtendedResources.class, ExtendedResources::new);
    }

    void enableFor(String profile) {
        allocatingProfiles.add(profile);
    }

    void update(DeviceClass changed, boolean exists) {
        byUid.compute(changed.uid(), (_, _) -> exists ? changed : null);
        classByResource.clear();
    }

    /** The class name for each such resource that a pod requests, in the order of the resources. */
    public Map<String, String> requestedBy(PodInfo pod) {
        if (byUid.isEmpty()
                || pod.requests().scalars().isEmpty()
                || !allocatingProfiles.contains(pod.schedulerName())) {
            return Map.of();
        }
        if (classByResource.isEmpty()) {
            for (DeviceClass one : byUid.values().stream().sorted(PRECEDENCE).toList()) {
                classByResource.put(IMPLICIT_PREFIX + one.name(), one.name());
                classByResource.putIfAbsent(text(one.spec(), "extendedResourceName"), one.name());
            }
        }
        var requested = new TreeMap<String, String>();
        for (String name : pod.requests().scalars().keySet()) {
            if (pod.requests().amount(name) > 0 && classByResource.containsKey(name)) {
                requested.put(name, classByResource.get(name));
            }
        }
        return requested;
    }
}
