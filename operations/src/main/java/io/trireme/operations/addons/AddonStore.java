package io.trireme.operations.addons;

import com.google.common.collect.Maps;

import io.trireme.api.text.Sha256;
import io.trireme.apiserver.registry.cache.StorePages;
import io.trireme.client.Fence;
import io.trireme.config.ConfigException;
import io.trireme.config.loop.NextChange;
import io.trireme.operations.addons.AddonStatus.Finding;
import io.trireme.operations.addons.AddonStatus.Phase;
import io.trireme.operations.addons.Change.Action;
import io.trireme.protection.encryption.Encryption;
import io.trireme.store.Bytes;
import io.trireme.store.Compare;
import io.trireme.store.Consistency;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Operation;
import io.trireme.store.RangeOptions;
import io.trireme.store.RangeOptions.Detail;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.Transaction;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The add-ons' keys in the store. Each add-on has three: its spec and its manifests, which the
 * operator writes together, and its state, which the leader writes. A chart that release 0.4.0
 * stored also has a queue of hooks. All are encrypted, since errors and digests can reveal a Secret
 * too.
 */
record AddonStore(Store store) {
    private static final String PREFIX = Encryption.LIKE_SECRETS + "addons:";
    private static final String SPEC = PREFIX + "spec:";
    private static final String MANIFESTS = PREFIX + "manifests:";
    private static final String STATE = PREFIX + "state:";
    private static final String HOOKS = PREFIX + "hooks:";

    /** Every write that adds to an inventory compares and rewrites this key. */
    private static final Bytes CLAIMS = Bytes.utf8("/trireme/addons/claims");

    /** No Lease can have this name, so only {@link #takeFence} writes the fence's key. */
    private static final String FENCE_NAME = "trireme:addons";

    private static final String FENCE_NAMESPACE = "kube-system";
    private static final Bytes FENCE =
            Bytes.utf8("/trireme/fences/" + FENCE_NAMESPACE + "/" + FENCE_NAME);

    /**
     * @param digest of the packed manifests; empty for a removal that does not need them
     */
    record Spec(
            String version,
            Action action,
            String source,
            String digest,
            Map<String, String> options,
            boolean deleteData) {
        /** Stands in for one that no key decrypts, so that it can be replaced or removed. */
        static final Spec UNREADABLE = new Spec("unreadable", Action.ADD, "", "", Map.of(), false);

        Spec {
            options = new TreeMap<>(options);
        }

        /** Of an added change's options, only those for Helm outlast the request. */
        static Spec of(Change change, String version) {
            boolean builtIn = change.action() == Action.ENABLE;
            return new Spec(
                    version,
                    change.action(),
                    change.source(),
                    change.removes() ? "" : Sha256.hex(change.manifests()),
                    Maps.filterKeys(change.options(), key -> builtIn || key.startsWith("helm-")),
                    change.deleteData());
        }

        boolean isChart() {
            return source.startsWith(AddonStatus.CHART);
        }

        boolean removes() {
            return action == Action.REMOVE || action == Action.FORGET;
        }

        boolean isRelease() {
            return !releaseNamespace().isEmpty();
        }

        String releaseNamespace() {
            return options.getOrDefault(Change.HELM_NAMESPACE, "");
        }
    }

    /**
     * An object of an inventory.
     *
     * @param digest of the manifest that was last applied; empty before that
     */
    record Entry(ObjectRef object, String apiVersion, String digest) {}

    /**
     * @param version of the spec that the phase and the findings are about
     * @param contested objects of the manifests that another add-on has
     */
    record State(
            String version,
            Phase phase,
            List<Finding> findings,
            List<Entry> inventory,
            List<ObjectRef> contested,
            List<ObjectRef> kept) {
        static final State NONE =
                new State("", Phase.PROGRESSING, List.of(), List.of(), List.of(), List.of());

        State withInventory(List<Entry> entries) {
            return new State(version, phase, findings, entries, contested, kept);
        }
    }

    /** A value with the revision that wrote it. */
    record Stored<T>(T value, Revision revision) {}

    private record Packed(String manifests) {}

    private record HookQueue(String version, List<String> events) {}

    /** Waits until this server has every write that was acknowledged before. */
    void catchUp() {
        var _ = find(CLAIMS, Consistency.LINEARIZABLE);
    }

    /** The specs as this server has them, without waiting for a quorum. */
    SortedMap<String, Spec> localSpecs() {
        var specs = new TreeMap<String, Spec>();
        for (KeyValue entry : local(SPEC, Detail.ENTRIES)) {
            specs.put(name(entry, SPEC), decode(entry, Spec.class).orElse(Spec.UNREADABLE));
        }
        return specs;
    }

    /** Changes whenever a spec or a state changes on this server, and reads none of them. */
    List<Revision> localRevisions() {
        return Stream.of(SPEC, STATE)
                .flatMap(prefix -> local(prefix, Detail.KEYS).stream())
                .map(KeyValue::modified)
                .toList();
    }

    NextChange nextSpec() {
        return NextChange.under(store, Bytes.utf8(SPEC));
    }

    Optional<Stored<Spec>> findSpec(String name) {
        return find(key(SPEC, name), Consistency.LINEARIZABLE)
                .map(entry -> stored(entry, Spec.class, Spec.UNREADABLE));
    }

    /** The packed manifests, which are at least as new as a spec that was read before. */
    String manifests(String name) {
        String lost = "the manifests cannot be decrypted; add them again";
        return find(key(MANIFESTS, name), Consistency.SERIALIZABLE)
                .flatMap(entry -> decode(entry, Packed.class))
                .orElseThrow(() -> new ConfigException(lost))
                .manifests();
    }

    /** A state that no key decrypts counts as empty, so nothing is pruned by it. */
    Stored<State> state(String name, Consistency consistency) {
        return find(key(STATE, name), consistency)
                .map(entry -> stored(entry, State.class, State.NONE))
                .orElse(new Stored<>(State.NONE, Revision.ZERO));
    }

    /** The states of all add-ons but one, with the revision for {@link #claim}. */
    Stored<SortedMap<String, State>> otherStates(String name) {
        Revision claims = revision(CLAIMS, Consistency.LINEARIZABLE);
        var states = new TreeMap<String, State>();
        StorePages.forEach(
                store,
                KeyRange.prefix(Bytes.utf8(STATE)),
                one -> states.put(name(one, STATE), decode(one, State.class).orElse(State.NONE)));
        states.remove(name);
        return new Stored<>(states, claims);
    }

    /** The events, such as {@code pre-upgrade}, that release 0.4.0 has not finished for a spec. */
    List<String> unfinishedEvents(String name, Spec spec) {
        return find(key(HOOKS, name), Consistency.LINEARIZABLE)
                .flatMap(entry -> decode(entry, HookQueue.class))
                .filter(queue -> queue.version().equals(spec.version()))
                .map(HookQueue::events)
                .orElse(List.of());
    }

    /** Returns whether the spec still had the given revision. */
    boolean submit(String name, Revision before, Spec spec, String manifests) {
        Operation packed =
                spec.removes()
                        ? delete(MANIFESTS, name)
                        : put(key(MANIFESTS, name), new Packed(manifests));
        var writes = List.of(put(key(SPEC, name), spec), delete(HOOKS, name), packed);
        var transaction =
                new Transaction(List.of(isAt(key(SPEC, name), before)), writes, List.of());
        return (spec.removes() ? store.commitOverQuota(transaction) : store.commit(transaction))
                .succeeded();
    }

    /** Returns the new revision, or nothing if the fence or the state was no longer current. */
    Optional<Revision> writeState(Fence fence, String name, Stored<State> next) {
        return commit(
                List.of(holds(fence), isAt(key(STATE, name), next.revision())),
                List.of(put(key(STATE, name), next.value())));
    }

    /** As {@link #writeState}, and only if no inventory has grown since {@link #otherStates}. */
    Optional<Revision> claim(Fence fence, String name, Stored<State> next, Revision claims) {
        return commit(
                List.of(
                        holds(fence),
                        isAt(key(STATE, name), next.revision()),
                        isAt(CLAIMS, claims)),
                List.of(put(key(STATE, name), next.value()), put(CLAIMS, name)));
    }

    /** Ends a removal, unless the add-on was added again meanwhile. */
    boolean erase(Fence fence, String name, Revision spec) {
        var deletes = Stream.of(SPEC, STATE, MANIFESTS, HOOKS).map(prefix -> delete(prefix, name));
        return commit(List.of(holds(fence), isAt(key(SPEC, name), spec)), deletes.toList())
                .isPresent();
    }

    /** Invalidates every earlier fence. */
    Fence takeFence() {
        Revision taken = commit(List.of(), List.of(put(FENCE, FENCE_NAME))).orElseThrow();
        return new Fence(FENCE_NAMESPACE, FENCE_NAME, Long.toString(taken.value()));
    }

    boolean isSuperseded(Fence fence) {
        return revision(FENCE, Consistency.SERIALIZABLE).value() > fence.begin();
    }

    private Optional<Revision> commit(List<Compare> compares, List<Operation> writes) {
        var outcome = store.commitOverQuota(new Transaction(compares, writes, List.of()));
        return outcome.succeeded() ? Optional.of(outcome.revision()) : Optional.empty();
    }

    private static Compare holds(Fence fence) {
        return isAt(FENCE, new Revision(fence.begin()));
    }

    private static Compare isAt(Bytes key, Revision revision) {
        return new Compare.ModRevision(key, revision);
    }

    private Revision revision(Bytes key, Consistency consistency) {
        return find(key, consistency).map(KeyValue::modified).orElse(Revision.ZERO);
    }

    private Optional<KeyValue> find(Bytes key, Consistency consistency) {
        return range(RangeRequest.of(key).with(consistency)).stream().findFirst();
    }

    private List<KeyValue> local(String prefix, Detail detail) {
        KeyRange keys = KeyRange.prefix(Bytes.utf8(prefix));
        return range(
                new RangeRequest(keys, RangeOptions.ALL.with(detail), Consistency.SERIALIZABLE));
    }

    private List<KeyValue> range(RangeRequest request) {
        return ((RangeOutcome.Found) store.range(request)).entries();
    }

    private static Bytes key(String prefix, String name) {
        return Bytes.utf8(prefix + name);
    }

    private static String name(KeyValue entry, String prefix) {
        return entry.key().toUtf8().substring(prefix.length());
    }

    private static Operation put(Bytes key, Object value) {
        return new Operation.Put(key, Bytes.wrap(JsonMapper.shared().writeValueAsBytes(value)));
    }

    private static Operation delete(String prefix, String name) {
        return new Operation.Delete(KeyRange.single(key(prefix, name)));
    }

    private static <T> Stored<T> stored(KeyValue entry, Class<T> type, T unreadable) {
        return new Stored<>(decode(entry, type).orElse(unreadable), entry.modified());
    }

    /** Empty for a value that no key decrypts, which the store has logged. */
    private static <T> Optional<T> decode(KeyValue entry, Class<T> type) {
        try {
            return Optional.of(JsonMapper.shared().readValue(entry.value().array(), type));
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }
}
