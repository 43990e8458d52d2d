package io.trireme.chaostests.nodes;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The set-up that the tests of real add-ons share. */
final class AddOns {
    private AddOns() {}

    static String require(String program, String source) throws IOException, InterruptedException {
        String path = Programs.HOST.run("sh", "-c", "command -v $0", program).out().strip();
        assertFalse(path.isEmpty(), program + " is not on the PATH; install it from " + source);
        return path;
    }

    static void apply(TestNamespace namespace, String file)
            throws IOException, InterruptedException {
        apply(namespace, file, Map.of());
    }

    /** Replaces {@code NAMESPACE} and each key of the values in the manifest. */
    static void apply(TestNamespace namespace, String file, Map<String, String> values)
            throws IOException, InterruptedException {
        String manifest = Files.readString(Path.of("src/test/resources/add-ons", file));
        for (var value : values.entrySet()) {
            manifest = manifest.replace(value.getKey(), value.getValue());
        }
        namespace
                .kubectl()
                .runWithInput(
                        manifest.replace("NAMESPACE", namespace.name()), "apply", "--filename=-")
                .requireSuccess();
    }

    /** Writes a self-signed tls.crt and its tls.key. */
    static void certify(Path directory, String alternativeName)
            throws IOException, InterruptedException {
        Programs.HOST.output(
                "openssl",
                "req",
                "-x509",
                "-newkey=rsa:2048",
                "-nodes",
                "-subj=/CN=test",
                "-addext=subjectAltName=" + alternativeName,
                "-out=" + directory.resolve("tls.crt"),
                "-keyout=" + directory.resolve("tls.key"));
    }
}
