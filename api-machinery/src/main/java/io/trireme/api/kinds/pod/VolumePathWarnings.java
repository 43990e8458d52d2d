package io.trireme.api.kinds.pod;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.Warnings;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;

/** Warnings for files of a volume whose paths are equal, or nested. */
final class VolumePathWarnings {
    /**
     * Each file is compared with all before it. A volume with more files is compared up to here.
     */
    private static final int FILES_MAX = 1_000;

    private VolumePathWarnings() {}

    /**
     * @param directory the path with exactly one slash at its end
     * @param source of a file in a projected volume; else empty
     */
    private record File(String directory, String source) {
        static File of(JsonNode item, String source) {
            String path = Fields.text(item, "path");
            int end = path.length();
            while (end > 0 && path.charAt(end - 1) == '/') {
                end--;
            }
            return new File(path.substring(0, end) + "/", source);
        }

        boolean overlaps(File other) {
            return directory.startsWith(other.directory) || other.directory.startsWith(directory);
        }

        @Override
        public String toString() {
            String path = GoText.quoted(directory.substring(0, directory.length() - 1));
            return source.isEmpty() ? path : path + " (" + source + ")";
        }
    }

    static void add(JsonNode volume, Warnings warnings) {
        String name = "volume " + GoText.quoted(Fields.text(volume, "name"));
        for (String type : List.of("configMap", "secret", "downwardAPI")) {
            if (volume.has(type)) {
                overlaps(
                        name + " (" + describe(type, volume.get(type)) + ")",
                        files(volume.get(type), ""),
                        warnings);
            }
        }
        var projected = new ArrayList<File>();
        for (JsonNode source : Fields.at(volume, "projected", "sources")) {
            if (source.isEmpty()) {
                warnings.add(name + " (Projected) has no sources provided");
            }
            source.forEachEntry((type, content) ->
                    projected.addAll(
                            type.equals("serviceAccountToken")
                                    ? List.of(File.of(content, "ServiceAccountToken"))
                                    : files(content, describe(type, content))));
        }
        overlaps(name + " (Projected)", projected, warnings);
    }

    private static String describe(String type, JsonNode source) {
        String name =
                GoText.quoted(
                        Fields.text(source, source.has("secretName") ? "secretName" : "name"));
        return switch (type) {
            case "configMap" -> "ConfigMap " + name;
            case "secret" -> "Secret " + name;
            default -> "DownwardAPI";
        };
    }

    private static List<File> files(JsonNode source, String description) {
        return source.path("items").valueStream().map(item -> File.of(item, description)).toList();
    }

    private static void overlaps(String volume, List<File> files, Warnings warnings) {
        for (int i = 0; i < Math.min(files.size(), FILES_MAX) && !warnings.isFull(); i++) {
            for (File earlier : files.subList(0, i)) {
                if (!warnings.isFull() && files.get(i).overlaps(earlier)) {
                    warnings.add(volume, "overlapping paths: " + files.get(i) + " with " + earlier);
                }
            }
        }
    }
}
