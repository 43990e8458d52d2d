package io.trireme.deploy.importing;

import java.util.List;
import java.util.SortedMap;

/**
 * The configuration under which the imported objects and credentials keep working.
 *
 * @param server the keys of server.yaml, which are sealed beside the backup
 * @param agentArguments the options that every agent needs
 * @param apiNames the old API certificate's names and addresses that belong to no single node
 * @param warnings the assumptions made, and the settings that were not carried over
 */
public record ImportedSettings(
        SortedMap<String, String> server,
        List<String> agentArguments,
        List<String> apiNames,
        List<String> warnings) {}
