package io.trireme.protection.importing;

import io.trireme.config.ConfigException;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SortedMap;

/**
 * The configuration under which the imported objects and credentials keep working.
 *
 * @param server the keys of server.yaml, which are sealed beside the backup
 * @param agentArguments the options that every agent needs
 * @param apiNames the old API certificate's names and addresses that belong to no single node
 * @param nodeApiNames its other names and addresses, by Node
 * @param endpoints the hosts at which kubelets and kube-proxy call the API
 * @param destinations the networks to add to allowed-destinations. They are not sealed, so that a
 *     trial in a local cluster calls nothing
 * @param warnings the assumptions made, and the settings that were not carried over
 */
public record ImportedSettings(
        SortedMap<String, String> server,
        List<String> agentArguments,
        List<String> apiNames,
        SortedMap<String, List<String>> nodeApiNames,
        List<String> endpoints,
        List<String> destinations,
        List<String> warnings) {

    /**
     * The old names for the first server's certificate, with those of the Node whose machine it
     * takes over.
     *
     * @param machine the server's name and address
     * @param added the names that the operator gives its certificate
     * @throws ConfigException if the nodes call the API at another machine
     */
    public List<String> certificateNames(List<String> machine, List<String> added) {
        var names = new LinkedHashSet<>(added);
        names.addAll(apiNames);
        nodeApiNames.forEach((node, own) -> {
            if (machine.contains(node) || own.stream().anyMatch(machine::contains)) {
                names.addAll(own);
            }
        });
        for (String host : endpoints) {
            if (!names.contains(host)) {
                throw new ConfigException(
                        "the nodes call the API at %1$s, which is another machine; run this command there, or pass --tls-san %1$s if you will point it at this one"
                                .formatted(host));
            }
        }
        return List.copyOf(names);
    }
}
