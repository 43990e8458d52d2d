package io.trireme.protection.encryption;

import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.store.Bytes;
import io.trireme.store.Consistency;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.TransactionOutcome.OperationResult;
import io.trireme.store.Watch;
import io.trireme.store.WatchEvent;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The decryption of everything that the store returns. */
record Decryption(ServerKeys keys, Placeholders placeholders) {
    private static final Bytes OBJECTS = Bytes.utf8(StorageKeys.ROOT);

    static boolean anyEncrypted(List<KeyValue> entries) {
        return any(entries, Decryption::isEncrypted);
    }

    List<KeyValue> entries(List<KeyValue> entries) {
        return entries.stream().map(this::entry).toList();
    }

    TransactionOutcome outcome(TransactionOutcome outcome) {
        return any(outcome.results(), Decryption::hasValues)
                ? new TransactionOutcome(
                        outcome.succeeded(),
                        outcome.results().stream().map(this::result).toList(),
                        outcome.revision(),
                        outcome.refusal())
                : outcome;
    }

    Watch watch(Watch stored) {
        return new Watch() {
            @Override
            public Signal poll(Duration limit) throws InterruptedException {
                Signal signal = stored.poll(limit);
                return signal instanceof Events(var events, var progress)
                                && any(events, Decryption::hasEncrypted)
                        ? new Events(events.stream().map(Decryption.this::event).toList(), progress)
                        : signal;
            }

            @Override
            public void reportProgressFrom(Revision first) {
                stored.reportProgressFrom(first);
            }

            @Override
            public void close() {
                stored.close();
            }
        };
    }

    private KeyValue entry(KeyValue entry) {
        if (!isEncrypted(entry)) {
            return entry;
        }
        // A member applies a keyring before the values that need it.
        Bytes plain =
                decrypt(keys.codec(), entry)
                        .or(() -> decrypt(keys.refresh(Consistency.SERIALIZABLE), entry))
                        .orElseGet(() -> placeholders.of(entry));
        return new KeyValue(
                entry.key(),
                plain,
                entry.created(),
                entry.modified(),
                entry.version(),
                entry.lease());
    }

    private static Optional<Bytes> decrypt(Codec codec, KeyValue entry) {
        return codec.decrypt(entry.key(), entry.value());
    }

    private WatchEvent event(WatchEvent event) {
        Optional<KeyValue> previous = event.previous().map(this::entry);
        return switch (event) {
            case WatchEvent.Put put -> new WatchEvent.Put(entry(put.entry()), previous);
            case WatchEvent.Delete _ ->
                    new WatchEvent.Delete(event.key(), event.revision(), previous);
        };
    }

    private OperationResult result(OperationResult result) {
        return switch (result) {
            case OperationResult.Stored(var previous) ->
                    new OperationResult.Stored(previous.map(this::entry));
            case OperationResult.Deleted(long count, var previous) ->
                    new OperationResult.Deleted(count, entries(previous));
            case OperationResult.Got(var entries, boolean more, long count) ->
                    new OperationResult.Got(entries(entries), more, count);
            case OperationResult.Nested(var inner) -> new OperationResult.Nested(outcome(inner));
        };
    }

    private static boolean hasValues(OperationResult result) {
        return switch (result) {
            case OperationResult.Stored(var previous) -> previous.isPresent();
            case OperationResult.Deleted(_, var previous) -> !previous.isEmpty();
            case OperationResult.Got _, OperationResult.Nested _ -> true;
        };
    }

    private static boolean hasEncrypted(WatchEvent event) {
        return (event instanceof WatchEvent.Put put && isEncrypted(put.entry()))
                || (event.previous().isPresent() && isEncrypted(event.previous().get()));
    }

    static boolean isEncrypted(KeyValue entry) {
        return Provider.isEncrypted(entry.value()) && entry.key().startsWith(OBJECTS);
    }

    /** A loop, because a stream would allocate on every read. */
    private static <T> boolean any(List<T> items, Predicate<T> test) {
        for (T item : items) {
            if (test.test(item)) {
                return true;
            }
        }
        return false;
    }
}
