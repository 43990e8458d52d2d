package io.trireme.protection.encryption;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.store.Bytes;

/**
 * The provider that writes a resource.
 *
 * @param resource as an EncryptionConfiguration names it, such as {@code secrets} or {@code *.apps}
 * @param provider a {@link Provider#id}, or {@link #IDENTITY} for plaintext
 */
public record Rule(String resource, String provider) {
    static final String IDENTITY = "identity";
    static final Bytes SECRETS = new Rule("secrets", IDENTITY).prefix();

    /** Keys that hold no API objects, and are encrypted as Secrets are. They sort after those. */
    static final Bytes LIKE_SECRETS = Bytes.utf8(Encryption.LIKE_SECRETS);

    /** The prefix of the storage keys that this rule covers. */
    Bytes prefix() {
        int dot = resource.indexOf('.');
        String plural = dot < 0 ? resource : resource.substring(0, dot);
        String group = dot < 0 ? "" : resource.substring(dot + 1);
        if (group.equals("*")) {
            return Bytes.utf8(StorageKeys.ROOT);
        }
        String prefix = StorageKeys.prefix(new GroupResource(group, plural));
        return Bytes.utf8(plural.equals("*") ? prefix.substring(0, prefix.indexOf('*')) : prefix);
    }
}
