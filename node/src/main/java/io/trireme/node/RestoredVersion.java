package io.trireme.node;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.client.informer.Informer;

/**
 * The resourceVersion of an object that comes from the node's saved state. It is a number with a
 * leading zero, which no server issues. So every object counts as changed when the servers return,
 * and a write that is based on a restored object is a conflict.
 */
public final class RestoredVersion {
    public static final String FIRST = of(1);

    private RestoredVersion() {}

    public static String of(long counter) {
        return "0" + counter;
    }

    public static boolean matches(String resourceVersion) {
        return resourceVersion != null
                && resourceVersion.length() > 1
                && resourceVersion.startsWith("0");
    }

    public static boolean isOn(HasMetadata object) {
        return matches(object.getMetadata().getResourceVersion());
    }

    /** Whether the informer holds a server's list. Only then is an absent object a deleted one. */
    public static boolean hasSyncedWithServer(Informer<?> informer) {
        return informer.hasSynced() && !matches(informer.lastResourceVersion());
    }
}
