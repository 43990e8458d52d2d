package io.trireme.config;

import io.trireme.api.kinds.catalog.FeatureGate;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads {@code feature-gates}: {@code Name=true}, as kube-apiserver takes them. */
final class FeatureGates {
    private static final String KEY = "feature-gates";
    private static final Pattern SWITCH = Pattern.compile("\\s*(\\S+?)\\s*=\\s*(true|false)\\s*");

    private FeatureGates() {}

    /** Those that are on; of a gate given twice the last counts. */
    static Set<FeatureGate> load(Settings settings) {
        var on = EnumSet.noneOf(FeatureGate.class);
        for (String text : settings.texts(KEY)) {
            var match = SWITCH.matcher(text);
            if (!match.matches()) {
                throw new ConfigException(
                        KEY + " has \"" + text + "\", but must hold gates such as Name=true");
            }
            var gate =
                    FeatureGate.find(match.group(1))
                            .orElseThrow(() ->
                                    new ConfigException(
                                            KEY
                                                    + " names \""
                                                    + match.group(1)
                                                    + "\", but known gates are "
                                                    + Arrays.toString(FeatureGate.values())));
            if (match.group(2).equals("true")) {
                on.add(gate);
            } else {
                on.remove(gate);
            }
        }
        return on;
    }
}
