package io.trireme.protection.encryption;

import io.trireme.store.AnswerSpace;
import io.trireme.store.Compare;
import io.trireme.store.Consistency;
import io.trireme.store.KeyRange;
import io.trireme.store.Operation;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.TransactionOutcome.OperationResult;
import io.trireme.store.Watch;
import io.trireme.store.memory.ForwardingStore;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The store as the registry sees it: values are encrypted on their way in and decrypted on their
 * way out. Other transactions and results pass through without being copied. Compares of values see
 * the stored form; the registry compares only revisions.
 */
final class EncryptedStore extends ForwardingStore {
    private static final int ATTEMPTS_MAX = 8;

    private final ServerKeys keys;
    private final Decryption decryption;

    EncryptedStore(Store store, ServerKeys keys) {
        super(store);
        this.keys = keys;
        this.decryption = new Decryption(keys, new Placeholders(this));
    }

    @Override
    public RangeOutcome range(RangeRequest request, AnswerSpace space) {
        RangeOutcome outcome = super.range(request, space);
        if (outcome instanceof RangeOutcome.Found found
                && Decryption.anyEncrypted(found.entries())) {
            return new RangeOutcome.Found(
                    decryption.entries(found.entries()),
                    found.more(),
                    found.count(),
                    found.revision(),
                    found.present());
        }
        return outcome;
    }

    @Override
    public Watch watch(KeyRange range, Revision from) {
        // The history may need a key that is retired before its events are polled.
        var _ = keys.refresh(Consistency.SERIALIZABLE);
        return decryption.watch(super.watch(range, from));
    }

    @Override
    public TransactionOutcome commit(Transaction transaction, AnswerSpace space) {
        return commitBy(transaction, stored -> super.commit(stored, space));
    }

    @Override
    public TransactionOutcome commitOverQuota(Transaction transaction) {
        return commitBy(transaction, super::commitOverQuota);
    }

    private TransactionOutcome commitBy(
            Transaction transaction, Function<Transaction, TransactionOutcome> commit) {
        if (!putsProtected(transaction, keys.codec())) {
            return decryption.outcome(commit.apply(transaction));
        }
        Codec codec = keys.forWrite();
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            TransactionOutcome outer =
                    commit.apply(
                            new Transaction(
                                    List.of(new Compare.ModRevision(Keyring.KEY, codec.revision())),
                                    List.of(new Operation.Nested(encrypt(transaction, codec))),
                                    List.of()));
            if (outer.refusal().isPresent()) {
                return outer;
            }
            if (outer.succeeded()) {
                var inner = ((OperationResult.Nested) outer.results().getFirst()).outcome();
                return decryption.outcome(
                        new TransactionOutcome(
                                inner.succeeded(), inner.results(), outer.revision()));
            }
            codec = keys.refresh(Consistency.LINEARIZABLE);
        }
        throw new StoreException.Overloaded("the encryption keys keep changing");
    }

    private static boolean putsProtected(Transaction transaction, Codec codec) {
        return putsProtected(transaction.then(), codec)
                || putsProtected(transaction.otherwise(), codec);
    }

    private static boolean putsProtected(List<Operation> operations, Codec codec) {
        for (Operation operation : operations) {
            if ((operation instanceof Operation.Put put && codec.protects(put.key()))
                    || (operation instanceof Operation.Nested(var inner)
                            && putsProtected(inner, codec))) {
                return true;
            }
        }
        return false;
    }

    private static Transaction encrypt(Transaction transaction, Codec codec) {
        return new Transaction(
                transaction.compares(),
                encrypt(transaction.then(), codec),
                encrypt(transaction.otherwise(), codec));
    }

    private static List<Operation> encrypt(List<Operation> operations, Codec codec) {
        var encrypted = new ArrayList<Operation>(operations.size());
        for (Operation operation : operations) {
            encrypted.add(encrypt(operation, codec));
        }
        return encrypted;
    }

    private static Operation encrypt(Operation operation, Codec codec) {
        return switch (operation) {
            case Operation.Put(var key, var value, var options) when !options.keepValue() ->
                    new Operation.Put(key, codec.encrypt(key, value), options);
            case Operation.Nested(var inner) -> new Operation.Nested(encrypt(inner, codec));
            case Operation.Put _, Operation.Delete _, Operation.Get _ -> operation;
        };
    }
}
