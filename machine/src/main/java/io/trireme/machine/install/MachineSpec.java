package io.trireme.machine.install;

import io.trireme.api.names.IpAddress;
import io.trireme.api.names.Names;
import io.trireme.config.CertificateNames;
import io.trireme.config.ConfigException;
import io.trireme.config.VirtualIpSettings;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The choices for one machine.
 *
 * @param name of its server and its node
 * @param address the IP address at which the other machines reach it, in canonical form
 * @param names further names and addresses for the API server's certificate
 * @param settings configuration keys of the server
 */
public record MachineSpec(
        String name,
        String address,
        boolean server,
        boolean agent,
        List<String> names,
        SortedMap<String, String> settings,
        List<String> agentArguments) {
    public MachineSpec {
        if (!Names.dns1123Subdomain(name).isEmpty()) {
            throw new ConfigException(
                    "\""
                            + name
                            + "\" is not a valid node name: use lowercase letters, digits, '-' and '.'; set one with --name");
        }
        names.forEach(one -> CertificateNames.requireValid("--tls-san", one));
        names = List.copyOf(names);
        settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
        agentArguments = List.copyOf(agentArguments);
    }

    /** The same choices with a setting, unless they have that key. */
    MachineSpec withDefault(String key, String value) {
        var more = new TreeMap<>(settings);
        more.putIfAbsent(key, value);
        return new MachineSpec(name, address, server, agent, names, more, agentArguments);
    }

    IpAddress ip() {
        return IpAddress.find(address).orElseThrow();
    }

    /** The options that select these choices. */
    String options() {
        var words = new ArrayList<>(List.of("--name", name, "--address", address));
        names.forEach(one -> words.add("--tls-san " + one));
        // `init --ha` adds this key, and must stay repeatable on a machine that 0.4.0 set up.
        settings.entrySet().stream()
                .filter(one -> !one.getKey().equals(VirtualIpSettings.LOAD_BALANCED))
                .forEach(one -> words.add("--set " + one.getKey() + "=" + one.getValue()));
        agentArguments.forEach(one -> words.add("--agent-arg=" + one));
        return String.join(" ", words)
                + (server ? "" : InstallRecord.WORKER)
                + (agent ? "" : " --no-agent");
    }

    boolean runsPodNetwork() {
        return agent
                && agentArguments.stream()
                        .noneMatch(one -> one.matches("--disable=(.*,)?network(,.*)?"));
    }
}
