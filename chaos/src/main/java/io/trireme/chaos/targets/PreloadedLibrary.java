package io.trireme.chaos.targets;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Shared libraries that stand before the C library's functions in a process; made by gcc. */
public final class PreloadedLibrary {
    private PreloadedLibrary() {}

    /**
     * Makes one.
     *
     * @param source a resource beside the owner
     * @return the library, in the folder
     */
    public static Path make(Path folder, Class<?> owner, String source) throws IOException {
        Files.createDirectories(folder);
        Path code = folder.resolve(source);
        Path library = folder.resolve(source.replace(".c", ".so"));
        try (InputStream in = owner.getResourceAsStream(source)) {
            Files.copy(in, code, StandardCopyOption.REPLACE_EXISTING);
        }
        Command.system("gcc", "-shared", "-fPIC", "-O2", "-o", library.toString(), code.toString());
        return library;
    }
}
