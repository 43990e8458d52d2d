package io.trireme.server.scenarios;

/** How a condition is written among {@link Facts}. */
final class Conditions {
    private Conditions() {}

    /** Those of pods are the fake kubelet's, but for one. */
    static boolean areCompared(String kind, String type) {
        return !kind.equals("Pod") || type.equals("DisruptionTarget");
    }

    static String line(String status, String reason, String message) {
        return (status + " " + reason + " " + message).strip();
    }
}
