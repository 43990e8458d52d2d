package io.trireme.config;

import java.util.SortedMap;

/**
 * The settings that a server runs with. Only servers may see it: a canonical value is a digest that
 * covers the content of files, and could confirm a guessed token.
 *
 * @param values the keys that are configured, and {@link ConfigKeys#ADDED_SETTINGS}
 * @param problem why it does not run with the cluster settings; empty if it does
 */
public record SettingsReport(SortedMap<String, SettingValue> values, String problem) {}
