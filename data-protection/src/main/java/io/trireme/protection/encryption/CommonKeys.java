package io.trireme.protection.encryption;

import io.trireme.store.Bytes;
import io.trireme.store.Consistency;
import io.trireme.store.KeyRange;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Store;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The keys and rules that all members have in common.
 *
 * @param members each current member, with its record if it has published one
 */
record CommonKeys(SortedMap<String, Optional<MemberKeys>> members) {
    static CommonKeys read(Store store, String clusterId, Consistency consistency) {
        var range = KeyRange.prefix(Bytes.utf8(MemberKeys.PREFIX));
        var found = (RangeOutcome.Found) store.range(RangeRequest.of(range).with(consistency));
        var members = new TreeMap<String, Optional<MemberKeys>>();
        store.members().all().forEach(member -> members.put(member.id(), Optional.empty()));
        for (var entry : found.entries()) {
            members.replace(
                    entry.key().toUtf8().substring(MemberKeys.PREFIX.length()),
                    MemberKeys.decode(entry.value())
                            .filter(keys -> keys.clusterId().equals(clusterId)));
        }
        return new CommonKeys(members);
    }

    Optional<MemberKeys> find(String member) {
        return members.getOrDefault(member, Optional.empty());
    }

    /** The members that are not known to have an encryption key. */
    List<String> lacking(String keyId) {
        return members.keySet().stream()
                .filter(name -> find(name).filter(own -> own.keys().contains(keyId)).isEmpty())
                .toList();
    }

    boolean hasCommonKey() {
        return members.values().stream()
                .flatMap(Optional::stream)
                .flatMap(own -> own.keys().stream())
                .anyMatch(id -> lacking(id).isEmpty());
    }

    /** The members that have published nothing yet. */
    List<String> silent() {
        return members.keySet().stream().filter(name -> find(name).isEmpty()).toList();
    }

    /** The rules, if every member has the same. */
    Optional<List<Rule>> rules() {
        var all =
                members.values().stream()
                        .map(own -> own.map(MemberKeys::rules))
                        .distinct()
                        .toList();
        return all.size() == 1 ? all.getFirst() : Optional.empty();
    }
}
