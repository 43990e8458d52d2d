package io.trireme.config.pki;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;

/**
 * A replaced recovery key on its way to a joining server. It then outlives the servers that used
 * it, so these need not keep it when they leave.
 *
 * @param text the content of its file
 * @param retiredMillis the time of its file, which is when it was replaced
 */
public record RetiredKey(String text, long retiredMillis) {
    /** The intact retired keys of a pki-dir. */
    public static List<RetiredKey> readAll(Path pkiDir) throws IOException {
        var keys = new ArrayList<RetiredKey>();
        for (String id : RecoveryKeys.retiredIds(pkiDir)) {
            Path file = RecoveryKeys.retiredFile(pkiDir, id);
            if (RecoveryKeys.findId(file).isPresent()) {
                keys.add(
                        new RetiredKey(
                                RecoveryKey.read(file).text(),
                                Files.getLastModifiedTime(file).toMillis()));
            }
        }
        return keys;
    }

    public void write(Path pkiDir) throws IOException {
        RecoveryKey key = RecoveryKey.parse(text, "a retired key of the cluster");
        Path file = RecoveryKeys.retiredFile(pkiDir, key.id());
        key.write(file);
        Files.setLastModifiedTime(file, FileTime.fromMillis(retiredMillis));
    }

    /** Without the key, so that it reaches no log. */
    @Override
    public String toString() {
        return "RetiredKey[" + retiredMillis + "]";
    }
}
