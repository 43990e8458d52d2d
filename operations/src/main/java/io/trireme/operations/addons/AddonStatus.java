package io.trireme.operations.addons;

import java.util.List;
import java.util.Map;

/**
 * An add-on as {@code trireme addon list} shows it.
 *
 * @param source the file or directory that was added, or {@code built-in}
 * @param version changes with every change of the add-on
 * @param objects the number of objects in its inventory
 * @param findings the worst first
 * @param kept objects that have left the manifests, and that only {@code --delete-data} deletes
 * @param options of a built-in add-on
 */
public record AddonStatus(
        String name,
        String source,
        String version,
        Phase phase,
        int objects,
        List<Finding> findings,
        List<String> kept,
        Map<String, String> options) {
    /** The beginning of a chart's source. */
    public static final String CHART = "chart ";

    /** Whether it is a Helm release, or a chart that release 0.4.0 stored. */
    public boolean fromChart() {
        return source.startsWith(CHART);
    }

    /** Whether a chart's CRDs are established, and its other objects are left to Helm. */
    public boolean awaitsHelm() {
        var open = findings.stream().filter(one -> one.phase() != Phase.HEALTHY);
        return open.map(Finding::message).toList().equals(List.of(Finding.AWAITS_HELM));
    }

    /** The state of an add-on or of one object, the worst first. */
    public enum Phase {
        FAILED,
        PROGRESSING,
        REMOVING,
        HEALTHY
    }

    /**
     * An error, a reason to wait, or a remark on a healthy object.
     *
     * @param file empty, with line 0, if it is not about a manifest
     */
    public record Finding(Phase phase, String file, int line, String object, String message) {
        static final String AWAITS_HELM =
                "Helm has not finished; if the command was interrupted, repeat it";

        private static final int MESSAGE_LENGTH_MAX = 1_000;

        /** A message may quote a manifest or a webhook, so it is cut to one plain line. */
        public Finding {
            message = message.replaceAll("[\\p{Cc}\\s]+", " ").strip();
            if (message.length() > MESSAGE_LENGTH_MAX) {
                // The reason follows the rejected value.
                int half = MESSAGE_LENGTH_MAX / 2;
                message =
                        message.substring(0, half - 3)
                                + "..."
                                + message.substring(message.length() - half);
            }
        }

        static Finding of(Manifest manifest, ObjectRef object, Health health) {
            return new Finding(
                    health.phase(),
                    manifest.file(),
                    manifest.line(),
                    object.toString(),
                    health.message());
        }

        static Finding of(String object, Health health) {
            return new Finding(health.phase(), "", 0, object, health.message());
        }

        public String describe() {
            return (file.isEmpty() ? "" : Manifest.place(file, line) + ": ")
                    + (object.isEmpty() ? "" : object + ": ")
                    + message;
        }
    }
}
