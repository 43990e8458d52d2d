package io.trireme.protection.encryption;

import io.trireme.store.Bytes;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;
import java.util.Optional;

/**
 * The record that each server publishes in the store about itself.
 *
 * @param clusterId distinguishes current records from those of a restored backup
 * @param keyFile the path of its encryption keys, where a restore on the same machine finds them
 * @param keys the ids of those keys
 * @param rules of its EncryptionConfiguration
 * @param erased the last generation for which it has erased its files
 */
record MemberKeys(
        String clusterId, String keyFile, List<String> keys, List<Rule> rules, long erased) {
    static final String PREFIX = "/trireme/encryption/members/";

    MemberKeys {
        keys = List.copyOf(keys);
        rules = List.copyOf(rules);
    }

    static Bytes key(String member) {
        return Bytes.utf8(PREFIX + member);
    }

    /** Empty for a damaged record, which its server then replaces. */
    static Optional<MemberKeys> decode(Bytes value) {
        try {
            return Optional.ofNullable(
                    JsonMapper.shared().readValue(value.array(), MemberKeys.class));
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    Bytes encode() {
        return Bytes.wrap(JsonMapper.shared().writeValueAsBytes(this));
    }
}
