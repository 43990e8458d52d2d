package io.trireme.protection.importing;

import io.trireme.config.AdmissionSettings;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigKeys;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.ImportedPki;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Carries each old flag over to the servers or the agents, or reports it. */
final class FlagTransfer {

    /** The keys of server.yaml. */
    final SortedMap<String, String> server;

    /** The agent's flags, without dashes. */
    final SortedMap<String, String> agent = new TreeMap<>();

    /** The edited copy of the file that a key names. */
    private final Map<String, String> copies = new TreeMap<>();

    private final Set<String> givenKeys;
    private final ImportedPki pki;
    private final ServerKeys keys;
    final Findings findings;

    /**
     * @param given the operator's settings, which replace the old flags
     */
    FlagTransfer(Map<String, String> given, ImportedPki pki, ServerKeys keys, Findings findings) {
        this.server = new TreeMap<>(given);
        this.givenKeys = given.keySet();
        this.pki = pki;
        this.keys = keys;
        this.findings = findings;
    }

    void transfer(OldFlags flags) throws IOException {
        if (givenKeys.contains(AdmissionSettings.FILE)) {
            copyAdmissionFile(Path.of(server.get(AdmissionSettings.FILE)));
        }
        for (var flag : flags.all().filter(one -> !FlagRules.isCovered(one)).toList()) {
            Optional<String> key = FlagRules.findServerKey(flag);
            if (flag.name().equals(AdmissionSettings.PLUGINS)) {
                transferPlugins(flag);
            } else if (flag.program().equals(OldFlags.KUBELET)
                    && KubeletSettings.isAgentFlag(flag.name())) {
                flags.findCommonValue(flag)
                        .filter(value -> KubeletSettings.isAgentValue(flag.name(), value))
                        .ifPresentOrElse(
                                value -> agent.put(flag.name(), value),
                                () ->
                                        drop(
                                                flag,
                                                "; pass --agent-arg=--%s=VALUE where it applies"
                                                        .formatted(flag.name())));
            } else if (key.isEmpty()) {
                drop(
                        flag,
                        flag.name().matches("secure-port|https-listen-port")
                                ? "; clients need the old port in api-bind"
                                : "");
            } else if (!givenKeys.contains(key.get())) {
                transferToServer(flag, key.get(), flags.findCommonValue(flag));
            }
        }
    }

    /** The configuration that the backup gets. */
    ServerConfig load() throws IOException {
        var settings = new TreeMap<>(server);
        settings.putAll(copies);
        return keys.load(settings);
    }

    private void transferToServer(OldFlags.Flag flag, String key, Optional<String> value)
            throws IOException {
        String remedy = "; pass --set " + key + (ConfigKeys.namesFile(key) ? "=FILE" : "=VALUE");
        try {
            if (value.isEmpty()) {
                drop(flag, ", because the machines differ" + remedy);
            } else if (key.equals(AdmissionSettings.FILE)) {
                copyAdmissionFile(pki.locate(value.get()));
            } else if (ConfigKeys.namesFile(key)) {
                drop(flag, remedy);
            } else {
                var _ = keys.load(Map.of(key, value.get()));
                server.put(key, value.get());
            }
        } catch (ConfigException e) {
            drop(flag, ": " + e.getMessage() + (ConfigKeys.namesFile(key) ? remedy : ""));
        }
    }

    private void copyAdmissionFile(Path file) throws IOException {
        copies.put(
                AdmissionSettings.FILE,
                AdmissionFile.copy(file, pki, keys.work(), findings.lost).toString());
        server.put(AdmissionSettings.FILE, file.toString());
    }

    private void transferPlugins(OldFlags.Flag flag) {
        for (String plugin :
                flag.allValues()
                        .flatMap(list -> Stream.of(list.split(",")))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .distinct()
                        .toList()) {
            if (!AdmissionSettings.supports(plugin)) {
                findings.lost.add("admission plugins that Trireme does not have", plugin);
            } else if (!givenKeys.contains(AdmissionSettings.PLUGINS)) {
                server.merge(
                        AdmissionSettings.PLUGINS, plugin, (first, next) -> first + "," + next);
            }
        }
    }

    private void drop(OldFlags.Flag flag, String detail) {
        String text = flag + " is not carried over" + detail;
        if (FlagRules.isProtective(flag)) {
            findings.lost.add("settings that protect the cluster or its data", text);
        } else {
            findings.warnings.add(text);
        }
    }
}
