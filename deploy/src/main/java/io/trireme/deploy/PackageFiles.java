package io.trireme.deploy;

import io.trireme.deploy.manual.ManualPage;
import io.trireme.deploy.manual.ZshCompletion;

import picocli.AutoComplete;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;

/** The program that writes a package's manual page, shell completion and licenses. */
public final class PackageFiles {
    private static final Pattern LICENSE =
            Pattern.compile("(?i)META-INF/(license/)?[^/]*(license|notice)[^/]*");

    private PackageFiles() {}

    public static void main(String[] args) throws IOException {
        Path share = Path.of(args[0]);
        Path manual = Files.createDirectories(share.resolve("man/man1"));
        Path completion = Files.createDirectories(share.resolve("completion"));
        var root = Trireme.commandLine();
        Files.writeString(manual.resolve("trireme.1"), ManualPage.of(root.getCommandSpec()));
        Files.writeString(completion.resolve("trireme.bash"), AutoComplete.bash("trireme", root));
        Files.writeString(completion.resolve("_trireme"), ZshCompletion.of(root.getCommandSpec()));
        extractLicenses(share.resolveSibling("lib"), share.resolve("licenses"));
    }

    /** Copies the license and notice files of each jar to a directory with its name. */
    static void extractLicenses(Path lib, Path licenses) throws IOException {
        try (var jars = Files.newDirectoryStream(lib, "*.jar")) {
            for (Path jar : jars) {
                extract(jar, licenses.resolve(jar.getFileName().toString().replace(".jar", "")));
            }
        }
    }

    private static void extract(Path jar, Path directory) throws IOException {
        try (var zip = new ZipFile(jar.toFile())) {
            for (var entry :
                    zip.stream().filter(one -> LICENSE.matcher(one.getName()).matches()).toList()) {
                Files.createDirectories(directory);
                Files.copy(
                        zip.getInputStream(entry),
                        directory.resolve(Path.of(entry.getName()).getFileName()));
            }
        }
    }
}
