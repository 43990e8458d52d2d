package io.trireme.apiserver;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The warnings and audit annotations about a request's own token. They are held here, because the
 * audit policy applies only once the caller is known. The request's thread owns them.
 */
public final class TokenRemarks {
    private static final ScopedValue<TokenRemarks> CURRENT = ScopedValue.newInstance();

    private final List<String> warnings = new ArrayList<>();
    private final SortedMap<String, String> annotations = new TreeMap<>();

    /** Runs a request's authentication with these as the current remarks. */
    public <T, X extends Throwable> T collect(ScopedValue.CallableOp<T, X> action) throws X {
        return ScopedValue.where(CURRENT, this).call(action);
    }

    /** Does nothing outside authentication, as in a TokenReview. */
    public static void warn(String text) {
        if (CURRENT.isBound()) {
            CURRENT.get().warnings.add(text);
        }
    }

    /** As {@link #warn}, for the annotation {@code authentication.k8s.io/NAME}. */
    public static void annotate(String name, String value) {
        if (CURRENT.isBound()) {
            CURRENT.get().annotations.put("authentication.k8s.io/" + name, value);
        }
    }

    public List<String> warnings() {
        return warnings;
    }

    public SortedMap<String, String> annotations() {
        return annotations;
    }
}
