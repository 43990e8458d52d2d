package io.trireme.deploy.life.runtime;

import java.io.IOException;
import java.lang.classfile.AnnotationValue;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The methods of the test classes that are marked with {@link Replaces}. */
final class Replacements {
    private static final ClassDesc MARK = ClassDesc.of(Replaces.class.getName());
    private final Map<String, List<DirectMethodHandleDesc>> byOriginal = new HashMap<>();

    Replacements(Path classes) throws IOException {
        try (var files = Files.walk(classes)) {
            for (Path file :
                    files.filter(one -> one.toString().endsWith(".class")).sorted().toList()) {
                ClassModel type = ClassFile.of().parse(file);
                type.methods().forEach(method -> add(type.thisClass().asSymbol(), method));
            }
        }
    }

    private void add(ClassDesc owner, MethodModel method) {
        String name = method.methodName().stringValue();
        method.findAttribute(Attributes.runtimeInvisibleAnnotations()).stream()
                .flatMap(all -> all.annotations().stream())
                .filter(one -> one.classSymbol().equals(MARK))
                .flatMap(one ->
                        ((AnnotationValue.OfArray) one.elements().getFirst().value())
                                .values().stream())
                .map(value -> ((AnnotationValue.OfString) value).stringValue().split("#", 2))
                .map(parts -> key(ClassDesc.of(parts[0]), parts.length > 1 ? parts[1] : name))
                .forEach(key ->
                        byOriginal
                                .computeIfAbsent(key, _ -> new ArrayList<>())
                                .add(
                                        MethodHandleDesc.ofMethod(
                                                DirectMethodHandleDesc.Kind.STATIC,
                                                owner,
                                                name,
                                                method.methodTypeSymbol())));
    }

    boolean has(ClassDesc owner, String name) {
        return byOriginal.containsKey(key(owner, name));
    }

    /**
     * @param type of the call, with the receiver as its first parameter
     */
    Optional<DirectMethodHandleDesc> find(
            ClassDesc caller, ClassDesc owner, String name, MethodTypeDesc type) {
        return byOriginal.getOrDefault(key(owner, name), List.of()).stream()
                .filter(one ->
                        !one.owner().equals(caller) && accepts(one.invocationType(), type, owner))
                .findFirst();
    }

    private static boolean accepts(
            MethodTypeDesc replacement, MethodTypeDesc call, ClassDesc owner) {
        if (replacement.parameterCount() != call.parameterCount()) {
            return false;
        }
        for (int i = 0; i < call.parameterCount(); i++) {
            ClassDesc given = call.parameterType(i);
            ClassDesc taken = replacement.parameterType(i);
            boolean receiver = i == 0 && given.equals(owner);
            if (!receiver
                    && !taken.equals(given)
                    && (given.isPrimitive() || !taken.equals(ConstantDescs.CD_Object))) {
                return false;
            }
        }
        return true;
    }

    private static String key(ClassDesc owner, String name) {
        return owner.descriptorString() + name;
    }
}
