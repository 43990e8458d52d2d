package io.trireme.deploy.life.runtime;

import java.io.IOException;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodBuilder;
import java.lang.classfile.MethodElement;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.DynamicCallSiteDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;

/** A second copy of Trireme's classes, in which calls go to their {@link Replaces replacements}. */
final class RewritingLoader extends ClassLoader {
    private final Replacements replacements;
    private final ClassFile format;

    RewritingLoader(Replacements replacements) {
        super("simulation", RewritingLoader.class.getClassLoader());
        this.replacements = replacements;
        this.format =
                ClassFile.of(
                        ClassFile.ClassHierarchyResolverOption.of(
                                ClassHierarchyResolver.ofResourceParsing(getParent()).cached()));
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
            throws ClassNotFoundException {
        if (!name.startsWith("io.trireme.") || name.startsWith(getClass().getPackageName())) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded == null ? findClass(name) : loaded;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (var in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = rewrite(in.readAllBytes());
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private byte[] rewrite(byte[] bytes) {
        ClassModel type = format.parse(bytes);
        for (var entry : type.constantPool()) {
            if (entry instanceof MemberRefEntry member
                    && replacements.has(member.owner().asSymbol(), member.name().stringValue())) {
                return format.transformClass(
                        type,
                        ClassTransform.transformingMethodBodies((code, element) ->
                                        rewrite(type.thisClass().asSymbol(), code, element))
                                .andThen(
                                        ClassTransform.transformingMethods(
                                                RewritingLoader::dropClassMonitor)));
            }
        }
        return bytes;
    }

    private void rewrite(ClassDesc caller, CodeBuilder code, CodeElement element) {
        switch (element) {
            case InvokeInstruction call when call.opcode() != Opcode.INVOKESPECIAL -> {
                ClassDesc owner = call.owner().asSymbol();
                MethodTypeDesc type =
                        call.opcode() == Opcode.INVOKESTATIC
                                ? call.typeSymbol()
                                : call.typeSymbol().insertParameterTypes(0, owner);
                replacements
                        .find(caller, owner, call.name().stringValue(), type)
                        .ifPresentOrElse(
                                found -> invoke(code, found, type.returnType()),
                                () -> code.with(element));
            }
            case FieldInstruction field when field.opcode() == Opcode.GETSTATIC ->
                    replacements
                            .find(
                                    caller,
                                    field.owner().asSymbol(),
                                    field.name().stringValue(),
                                    MethodTypeDesc.of(field.typeSymbol()))
                            .ifPresentOrElse(
                                    found -> invoke(code, found, field.typeSymbol()),
                                    () -> code.with(element));
            case InvokeDynamicInstruction lambda
                    when lambda.bootstrapMethod().methodName().equals("metafactory") -> {
                ConstantDesc[] arguments = lambda.bootstrapArgs().toArray(ConstantDesc[]::new);
                var target = (DirectMethodHandleDesc) arguments[1];
                var found =
                        replacements.find(
                                caller,
                                target.owner(),
                                target.methodName(),
                                target.invocationType());
                arguments[1] = found.orElse(target);
                // A static method must capture exactly the types of its parameters.
                MethodTypeDesc captured =
                        found.map(one ->
                                        MethodTypeDesc.of(
                                                lambda.typeSymbol().returnType(),
                                                one.invocationType()
                                                        .parameterList()
                                                        .subList(
                                                                0,
                                                                lambda.typeSymbol()
                                                                        .parameterCount())))
                                .orElse(lambda.typeSymbol());
                code.invokedynamic(
                        DynamicCallSiteDesc.of(
                                lambda.bootstrapMethod(),
                                lambda.name().stringValue(),
                                captured,
                                arguments));
            }
            default -> code.with(element);
        }
    }

    private static void invoke(CodeBuilder code, DirectMethodHandleDesc method, ClassDesc result) {
        code.invokestatic(method.owner(), method.methodName(), method.invocationType());
        if (!method.invocationType().returnType().equals(result)) {
            code.checkcast(result);
        }
    }

    /** A class's monitor would be shared by all simulated processes. */
    private static void dropClassMonitor(MethodBuilder method, MethodElement element) {
        if (element instanceof AccessFlags flags && flags.has(AccessFlag.STATIC)) {
            method.withFlags(flags.flagsMask() & ~ClassFile.ACC_SYNCHRONIZED);
        } else {
            method.with(element);
        }
    }
}
