package io.trireme.metrics.usage;

import java.util.HashMap;
import java.util.Map;

/**
 * One sample of Prometheus' text format.
 *
 * @param labels with their values still escaped; the names of Kubernetes' objects need no escape
 * @param timeMillis 0 without a timestamp
 */
record SampleLine(Map<String, String> labels, double value, long timeMillis) {
    /** The metric's name, with which the line begins. */
    static String name(String line) {
        int end = 0;
        while (end < line.length() && "{ \t".indexOf(line.charAt(end)) < 0) {
            end++;
        }
        return line.substring(0, end);
    }

    /**
     * @throws IllegalArgumentException if the line is no sample
     */
    static SampleLine parse(String line) {
        var labels = new HashMap<String, String>();
        int at = name(line).length();
        if (line.startsWith("{", at)) {
            at++;
            while (!line.startsWith("}", at)) {
                at = readLabel(line, at, labels);
            }
            at++;
        }
        String numbers = line.substring(at).strip();
        int space = numbers.indexOf(' ');
        String value = space < 0 ? numbers : numbers.substring(0, space);
        return new SampleLine(
                labels,
                value.endsWith("Inf") ? Double.NaN : Double.parseDouble(value),
                space < 0 ? 0 : Long.parseLong(numbers.substring(space).strip()));
    }

    /** Returns the position after the label and its comma. */
    private static int readLabel(String line, int from, Map<String, String> labels) {
        int equals = line.indexOf("=\"", from);
        int end = equals < 0 ? line.length() : equals + 2;
        while (end < line.length() && line.charAt(end) != '"') {
            end += line.charAt(end) == '\\' ? 2 : 1;
        }
        if (end >= line.length()) {
            throw new IllegalArgumentException("unterminated labels");
        }
        labels.put(line.substring(from, equals).strip(), line.substring(equals + 2, end));
        return line.startsWith(",", end + 1) ? end + 2 : end + 1;
    }
}
