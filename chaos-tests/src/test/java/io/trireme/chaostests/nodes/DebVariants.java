package io.trireme.chaostests.nodes;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Other builds, made by repacking one .deb. Each has its name in its version and its id. */
record DebVariants(Path deb, Path directory) {
    private static final String STATE_MACHINE =
            "io/trireme/store/ratis/statemachine/StoreStateMachine.class";

    /** Its server's unit sets {@code VARIANT=next}. */
    Path next() throws IOException, InterruptedException {
        return repack(
                "next",
                """
                sed -i '/^\\[Service\\]/a Environment=VARIANT=next' \
                  lib/systemd/system/trireme-server.service opt/trireme/share/systemd/trireme-server.service\
                """);
    }

    /** Its unit passes an unknown key, so going back has to restore the unit too. */
    Path notStarting() throws IOException, InterruptedException {
        return repack(
                "dead",
                """
                sed -i '/^ExecStart=/s/$/ --no-such-key=1/' \
                  lib/systemd/system/trireme-server.service opt/trireme/share/systemd/trireme-server.service\
                """);
    }

    /** It is a healthy follower, and as the leader it fails every proposal. */
    Path notCommitting() throws IOException, InterruptedException {
        Path jar = directory.resolve("0-defect.jar");
        try (var in = DebVariants.class.getClassLoader().getResourceAsStream(STATE_MACHINE);
                var out = new ZipOutputStream(Files.newOutputStream(jar))) {
            var failure = ClassDesc.of(IOException.class.getName());
            CodeTransform throwing =
                    CodeTransform.endHandler(code ->
                            code.new_(failure)
                                    .dup()
                                    .invokespecial(
                                            failure,
                                            ConstantDescs.INIT_NAME,
                                            ConstantDescs.MTD_void)
                                    .athrow());
            CodeTransform dropping = (_, _) -> {};
            out.putNextEntry(new ZipEntry(STATE_MACHINE));
            out.write(
                    ClassFile.of()
                            .transformClass(
                                    ClassFile.of().parse(in.readAllBytes()),
                                    ClassTransform.transformingMethodBodies(
                                            method ->
                                                    method.methodName()
                                                            .equalsString("startTransaction"),
                                            dropping.andThen(throwing))));
        }
        return repack("mute", "install -m 644 ../0-defect.jar opt/trireme/lib/");
    }

    /** The jars and the runtime are left out, since nothing may unpack it. */
    Path forAnotherArchitecture() throws IOException, InterruptedException {
        return repack(
                "foreign",
                """
                rm -r opt/trireme/runtime opt/trireme/lib/aot opt/trireme/lib/*.jar
                sed -i 's/^Architecture:.*/Architecture: riscv64/' DEBIAN/control
                sed -i 's/^architecture=.*/architecture=riscv64/' opt/trireme/lib/build.properties\
                """);
    }

    Path cutOff() throws IOException, InterruptedException {
        Path file = directory.resolve("cut.deb");
        Programs.HOST.output(
                "sh", "-c", "head -c -100000 \"$0\" >\"$1\"", deb.toString(), file.toString());
        return file;
    }

    /** The copy has hard links, so an edit must replace its file, as {@code sed -i} does. */
    private Path repack(String name, String edit) throws IOException, InterruptedException {
        Programs.HOST.output(
                "sh",
                "-ec",
                """
                cd "$1"
                [ -d original ] || dpkg-deb --raw-extract "$0" original
                cp -al original "$2"
                cd "$2"
                %s
                sed -i "/^Version:/s/\\$/.$2/" DEBIAN/control
                sed -i "/^id=/s/\\$/.$2/" opt/trireme/lib/build.properties
                rm DEBIAN/md5sums
                find etc opt usr lib -type f -exec md5sum {} + >DEBIAN/md5sums
                env -u SOURCE_DATE_EPOCH dpkg-deb --root-owner-group -Zgzip -z1 --build . "../$2.deb"
                """
                        .formatted(edit),
                deb.toAbsolutePath().toString(),
                directory.toString(),
                name);
        return directory.resolve(name + ".deb");
    }
}
