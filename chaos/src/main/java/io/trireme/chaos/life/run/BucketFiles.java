package io.trireme.chaos.life.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The files of the off-site archives, as the bucket's owner sees them. */
final class BucketFiles {
    private BucketFiles() {}

    /** The uploaded files, each inside the directory of its archive. */
    static Set<Path> list(Path bucket) throws IOException {
        var files = new TreeSet<Path>();
        try (var archives = Files.newDirectoryStream(bucket, Files::isDirectory)) {
            for (Path archive : archives) {
                try (var sealed = Files.newDirectoryStream(archive, "*.sealed")) {
                    sealed.forEach(files::add);
                }
            }
        }
        return files;
    }

    static List<Path> addedSince(Set<Path> earlier, Path bucket) throws IOException {
        return list(bucket).stream().filter(file -> !earlier.contains(file)).toList();
    }
}
