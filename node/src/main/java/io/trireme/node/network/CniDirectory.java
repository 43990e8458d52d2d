package io.trireme.node.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/**
 * The path {@code /opt/cni/bin}, into which the installers of CNI plugins copy their programs. If
 * the runtime looks elsewhere, as Debian's containerd does, it becomes a symlink to that place.
 * Each method takes the directories that the runtime searches; none if it does not report them.
 */
public record CniDirectory(Path stock) {
    public static final CniDirectory SYSTEM = new CniDirectory(Path.of("/opt/cni/bin"));

    /** Whether the path is missing or an empty directory. */
    public boolean isUnused() throws IOException {
        if (!Files.isDirectory(stock, LinkOption.NOFOLLOW_LINKS)) {
            return !Files.exists(stock, LinkOption.NOFOLLOW_LINKS);
        }
        try (var files = Files.list(stock)) {
            return files.findAny().isEmpty();
        }
    }

    /** Whether the runtime would miss a new plugin, and the files there prevent a link. */
    public boolean isIgnored(List<Path> searched) throws IOException {
        return !isUnused() && isMissed(searched);
    }

    public void link(List<Path> searched) throws IOException {
        if (isUnused() && isMissed(searched)) {
            Files.createDirectories(searched.getFirst());
            Files.createDirectories(stock.getParent());
            Files.deleteIfExists(stock);
            Files.createSymbolicLink(stock, searched.getFirst());
        }
    }

    /** Keeps a link that the runtime's configuration depends on. */
    public void unlink(List<Path> searched) throws IOException {
        if (Files.isSymbolicLink(stock)
                && !searched.contains(stock)
                && searched.contains(Files.readSymbolicLink(stock))) {
            Files.delete(stock);
        }
    }

    private boolean isMissed(List<Path> searched) throws IOException {
        for (Path directory : searched) {
            if (directory.equals(stock)
                    || (Files.exists(directory)
                            && Files.exists(stock)
                            && Files.isSameFile(directory, stock))) {
                return false;
            }
        }
        return !searched.isEmpty();
    }
}
