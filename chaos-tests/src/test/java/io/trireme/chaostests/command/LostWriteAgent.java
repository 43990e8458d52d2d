package io.trireme.chaostests.command;

import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_byte;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * A Java agent that plants a lost write in a real server. It turns the write of 3 to the first
 * counter into a dry run, which the server acknowledges and does not store.
 */
public final class LostWriteAgent implements ClassFileTransformer {
    private static final String REQUEST = "io/trireme/apiserver/ApiRequest";

    private LostWriteAgent() {}

    /** Writes the agent's jar, and returns the JVM option that loads it. */
    static String install(Path directory) throws IOException {
        var manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", LostWriteAgent.class.getName());
        String entry = LostWriteAgent.class.getName().replace('.', '/') + ".class";
        Path jar = directory.resolve("lost-write.jar");
        try (var out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                var in = LostWriteAgent.class.getResourceAsStream("/" + entry)) {
            out.putNextEntry(new JarEntry(entry));
            in.transferTo(out);
        }
        return "-javaagent:" + jar;
    }

    public static void premain(String options, Instrumentation instrumentation) {
        instrumentation.addTransformer(new LostWriteAgent());
    }

    /** Called by the server for the query string of each request. */
    public static String query(String query, String path, byte[] body) {
        boolean lost =
                path.endsWith("-counter-1") && new String(body, UTF_8).contains("\"number\":\"3\"");
        return lost ? "dryRun=All" : query;
    }

    @Override
    public byte[] transform(
            ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] bytes) {
        if (!REQUEST.equals(name)) {
            return null;
        }
        var rewrite =
                MethodTransform.transformingCode((code, element) -> {
                    if (element instanceof ReturnInstruction) {
                        replaceQuery(code);
                    }
                    code.with(element);
                });
        return ClassFile.of()
                .transformClass(
                        ClassFile.of().parse(bytes),
                        ClassTransform.transformingMethods(
                                method -> method.methodName().equalsString("query"), rewrite));
    }

    /** Replaces q on the stack by {@code QueryParameters.parse(query(q.raw(), path, body))}. */
    private static void replaceQuery(CodeBuilder code) {
        var request = ClassDesc.ofInternalName(REQUEST);
        var parameters = ClassDesc.of("io.trireme.apiserver.QueryParameters");
        code.invokevirtual(parameters, "raw", MethodTypeDesc.of(CD_String))
                .aload(0)
                .getfield(request, "path", CD_String)
                .aload(0)
                .getfield(request, "body", CD_byte.arrayType())
                .invokestatic(
                        ClassDesc.of(LostWriteAgent.class.getName()),
                        "query",
                        MethodTypeDesc.of(CD_String, CD_String, CD_String, CD_byte.arrayType()))
                .invokestatic(parameters, "parse", MethodTypeDesc.of(parameters, CD_String));
    }
}
