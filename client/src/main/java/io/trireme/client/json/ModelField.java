package io.trireme.client.json;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;

/**
 * A field of a model that can be set, whatever its type. Unlike a method handle, a {@link
 * VarHandle} makes the JVM generate and compile no class for each field.
 */
record ModelField(VarHandle handle) {
    private static final ClassValue<ModelField[]> FIELDS =
            new ClassValue<>() {
                @Override
                protected ModelField[] computeValue(Class<?> type) {
                    return fieldsOf(type);
                }
            };

    /** All that hold objects; not to be changed. */
    static ModelField[] of(Class<?> type) {
        return FIELDS.get(type);
    }

    private static ModelField[] fieldsOf(Class<?> type) {
        var fields = new ArrayList<ModelField>();
        try {
            for (Class<?> one = type; one != Object.class; one = one.getSuperclass()) {
                var lookup = MethodHandles.privateLookupIn(one, MethodHandles.lookup());
                for (Field field : one.getDeclaredFields()) {
                    // What a custom resource knows of its kind is in final fields.
                    if (!Modifier.isStatic(field.getModifiers())
                            && !Modifier.isFinal(field.getModifiers())
                            && !field.getType().isPrimitive()) {
                        fields.add(new ModelField(lookup.unreflectVarHandle(field)));
                    }
                }
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("models are on the class path, open to us: " + type, e);
        }
        return fields.toArray(ModelField[]::new);
    }

    Object get(Object model) {
        return handle.get(model);
    }

    void set(Object model, Object value) {
        handle.set(model, value);
    }
}
