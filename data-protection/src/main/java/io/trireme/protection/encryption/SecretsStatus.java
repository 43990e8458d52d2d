package io.trireme.protection.encryption;

import io.trireme.config.EncryptionSettings;
import io.trireme.protection.encryption.Keyring.Phase;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The document of {@code trireme secrets status}.
 *
 * @param encrypted whether Secrets are written encrypted
 * @param reason why they are not
 * @param generation the number of migrations and rotations that have begun
 * @param keys the ids of the keys that the stored data needs
 * @param rules of the EncryptionConfiguration in effect
 * @param undecryptable the first storage keys that the last rewrite had to skip
 */
public record SecretsStatus(
        boolean encrypted,
        String reason,
        int clusterVersion,
        long generation,
        Progress progress,
        List<String> keys,
        List<Rule> rules,
        List<Server> servers,
        List<String> undecryptable,
        List<String> warnings) {

    /** The progress of the current key generation. */
    public enum Progress {
        rewriting,
        erasing,
        done
    }

    /**
     * @param keys the ids of its encryption keys
     * @param erased whether its files hold no values of earlier generations
     */
    public record Server(String name, List<String> keys, boolean erased) {}

    /** Whether a rotation must first give the servers an encryption key. */
    public boolean needsKey() {
        return !encrypted && Keyring.findSecretsRule(rules).isEmpty();
    }

    static SecretsStatus of(
            Keyring keyring, CommonKeys agreement, int clusterVersion, long revision) {
        var servers = new ArrayList<Server>();
        agreement.members().forEach((name, own) -> servers.add(server(name, own, keyring)));
        String reason = reason(keyring, agreement);
        var keys = new ArrayList<>(keyring.wrappingKeys());
        keys.addAll(keyring.configuredKeys());
        Progress progress =
                switch (keyring.phase()) {
                    case REWRITING, COMPACTING -> Progress.rewriting;
                    case ERASING, CLEAN ->
                            servers.stream().allMatch(Server::erased)
                                    ? Progress.done
                                    : Progress.erasing;
                };
        return new SecretsStatus(
                reason.isEmpty(),
                reason,
                clusterVersion,
                keyring.generation(),
                progress,
                keys,
                keyring.rules(),
                servers,
                keyring.undecryptable(),
                warnings(keyring, agreement, revision));
    }

    private static Server server(String name, Optional<MemberKeys> own, Keyring keyring) {
        boolean erased =
                keyring.phase() == Phase.CLEAN
                        || own.map(MemberKeys::erased).orElse(0L) >= keyring.generation();
        return new Server(name, own.map(MemberKeys::keys).orElse(List.of()), erased);
    }

    private static String reason(Keyring keyring, CommonKeys agreement) {
        Optional<Rule> rule = Keyring.findSecretsRule(keyring.rules());
        if (rule.isPresent()) {
            return rule.get().provider().equals(Rule.IDENTITY)
                    ? EncryptionSettings.PROVIDER_CONFIG + " writes them with identity"
                    : "";
        }
        if (!keyring.dataKeys().isEmpty()) {
            return "";
        }
        if (agreement.hasCommonKey()) {
            return "the migration is about to begin";
        }
        return agreement.silent().isEmpty()
                ? "the servers have no encryption key in common; turn encryption on with `trireme secrets rotate`"
                : "waiting for " + String.join(", ", agreement.silent());
    }

    private static List<String> warnings(Keyring keyring, CommonKeys agreement, long revision) {
        var warnings = new ArrayList<String>();
        if (agreement.silent().isEmpty() && agreement.rules().isEmpty()) {
            warnings.add(
                    EncryptionSettings.PROVIDER_CONFIG
                            + " differs between the servers; a change applies once all have it");
        }
        if (revision - keyring.since() > Rotation.REVISIONS_PER_KEY
                && keyring.rules().stream()
                        .anyMatch(rule -> rule.provider().startsWith("aesgcm"))) {
            warnings.add(
                    "an aesgcm key may be nearing its limit of random nonces; put a new key first in "
                            + EncryptionSettings.PROVIDER_CONFIG);
        }
        return warnings;
    }
}
