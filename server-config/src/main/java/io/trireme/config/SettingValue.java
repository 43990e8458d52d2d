package io.trireme.config;

/**
 * A key's value on one server.
 *
 * @param text as it was written, with commas between the items of a list
 * @param canonical equal for two texts that mean the same, such as 5m and 300s; empty if the value
 *     is the default
 * @param source one of the constants; a text, because servers of different builds exchange it
 * @param hidden the value in the configuration file, if another source overrides it
 * @param preset the default; empty if there is none, or if it follows from other keys
 */
public record SettingValue(
        String text, String canonical, String source, String hidden, String preset) {
    // In the order of their precedence, the lowest first.
    public static final String DEFAULT = "default";
    public static final String FILE = "server.yaml";
    public static final String CLUSTER = "cluster setting";
    public static final String COMMAND_LINE = "command line";

    public static SettingValue ofDefault(String preset) {
        return new SettingValue(preset, "", DEFAULT, "", preset);
    }

    public SettingValue with(String otherText, String otherCanonical) {
        return new SettingValue(otherText, otherCanonical, source, hidden, preset);
    }
}
