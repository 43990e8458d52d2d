package io.trireme.apiserver;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The annotations of one request's audit event. Authorization and admission code calls {@link #add}
 * on the request's thread. Code that starts other threads passes them {@link #current()}.
 */
public final class AuditAnnotations {
    /** Characters in all keys and values of one event. Annotations beyond it are left out. */
    public static final int CHARS_MAX = 256 << 10;

    /** The annotation that marks an event from which something was left out. */
    public static final String TRUNCATED = "audit.k8s.io/truncated";

    private static final ScopedValue<AuditAnnotations> CURRENT = ScopedValue.newInstance();

    /** The annotations of a request that is not audited. */
    public static final AuditAnnotations DISCARDED = new AuditAnnotations();

    private final SortedMap<String, String> values = new TreeMap<>();
    private int chars;
    private volatile boolean bodies;
    private volatile ObjectIdentity object = new ObjectIdentity("", "", "");

    /** The parts of an event's objectRef that come from the object and not from the URL. */
    public record ObjectIdentity(String name, String uid, String resourceVersion) {}

    /** Annotates the current request's event. Does nothing if the request is not audited. */
    public static void add(String key, String value) {
        current().put(key, value);
    }

    /** Whether the current request is audited. Ask before computing an expensive value. */
    public static boolean enabled() {
        return current() != DISCARDED;
    }

    /** Names the object that the current request writes. A later call replaces an earlier one. */
    public static void identify(String name, String uid, String resourceVersion) {
        var current = current();
        if (current != DISCARDED) {
            current.object = new ObjectIdentity(name, uid, resourceVersion);
        }
    }

    /** The current request's annotations, or an instance that discards them. */
    public static AuditAnnotations current() {
        return CURRENT.orElse(DISCARDED);
    }

    /** Runs an action with these as the current annotations. */
    public <T, X extends Throwable> T collect(ScopedValue.CallableOp<T, X> action) throws X {
        return this == current() ? action.call() : ScopedValue.where(CURRENT, this).call(action);
    }

    /** Adds an annotation from any thread. As in Kubernetes, a key keeps its first value. */
    public void put(String key, String value) {
        if (this == DISCARDED) {
            return;
        }
        synchronized (values) {
            int size = key.length() + value.length();
            if (size > CHARS_MAX - chars) {
                values.put(TRUNCATED, "true");
            } else if (values.putIfAbsent(key, value) == null) {
                chars += size;
            }
        }
    }

    /** Declares that the event's level is Request or higher. */
    public void includeBodies() {
        bodies = true;
    }

    /** Adds an annotation that shows an object's content, if the event logs request bodies. */
    public void putWithBody(String key, Supplier<String> value) {
        if (bodies) {
            put(key, value.get());
        }
    }

    public ObjectIdentity object() {
        return object;
    }

    /** A copy of the annotations added so far. */
    public SortedMap<String, String> snapshot() {
        synchronized (values) {
            return Collections.unmodifiableSortedMap(new TreeMap<>(values));
        }
    }
}
