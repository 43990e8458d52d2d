package io.trireme.deploy.life.raft;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.stream.Stream;

/** The access to types that were not made to be modelled. */
final class Reflection {
    private Reflection() {}

    /** Implements wide interfaces with the few methods of the same names that a model has. */
    static <T> T implement(Object model, Class<T> type, Class<?>... more) {
        var methods = new HashMap<String, Method>();
        for (Method method : model.getClass().getMethods()) {
            methods.put(method.getName(), method);
        }
        InvocationHandler handler =
                (proxy, called, arguments) -> {
                    Method own = methods.get(called.getName());
                    if (own == null && !called.isDefault()) {
                        throw new AssertionError("the model lacks " + called);
                    }
                    try {
                        return own == null
                                ? InvocationHandler.invokeDefault(proxy, called, arguments)
                                : own.invoke(model, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                };
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        Stream.concat(Stream.of(type), Stream.of(more)).toArray(Class<?>[]::new),
                        handler));
    }

    static <T> T read(Object owner, String name, Class<T> type) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return type.cast(field.get(owner));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot read " + name, e);
        }
    }
}
