package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.node.linux.Commands;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;

/** The encoding of paths in a JVM that the launcher starts. */
@Tag("linux")
final class LauncherLocaleTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "LC_ALL=C", "LANG=POSIX", "LANG=xx_XX.UTF-8"})
    void pathsAreUtf8WithoutAUsableLocale(String variable) throws Exception {
        String script =
                ". packaging/launch.sh; launch . . . \"$0\" -XshowSettings:properties -version -- status 2>&1";
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();

        String settings =
                new Commands()
                        .run(
                                "sh",
                                "-c",
                                "env -i " + variable + " bash -c \"$@\"",
                                "sh",
                                script,
                                java);

        assertTrue(settings.contains("sun.jnu.encoding = UTF-8"), settings);
    }
}
