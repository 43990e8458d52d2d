package io.trireme.store.ratis;

import java.lang.reflect.Proxy;
import java.util.Map;

/** Stand-ins for Ratis' interfaces, which are too wide to write out. */
public final class Fakes {
    private Fakes() {}

    /** Answers methods by their names. */
    public static <T> T fake(Class<T> type, Map<String, Object> answers) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, _) -> {
                            Object found = answers.get(method.getName());
                            if (found == null) {
                                throw new UnsupportedOperationException(method.getName());
                            }
                            return found;
                        }));
    }
}
