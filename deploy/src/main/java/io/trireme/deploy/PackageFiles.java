package io.trireme.deploy;

import io.trireme.deploy.manual.ManualPage;
import io.trireme.deploy.manual.ZshCompletion;

import picocli.AutoComplete;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The program that writes a package's manual page and shell completion into a directory. */
public final class PackageFiles {
    private PackageFiles() {}

    public static void main(String[] args) throws IOException {
        Path share = Path.of(args[0]);
        Path manual = Files.createDirectories(share.resolve("man/man1"));
        Path completion = Files.createDirectories(share.resolve("completion"));
        var root = Trireme.commandLine();
        Files.writeString(manual.resolve("trireme.1"), ManualPage.of(root.getCommandSpec()));
        Files.writeString(completion.resolve("trireme.bash"), AutoComplete.bash("trireme", root));
        Files.writeString(completion.resolve("_trireme"), ZshCompletion.of(root.getCommandSpec()));
    }
}
