package io.trireme.store.auth;

import static java.util.Objects.requireNonNull;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;

import java.util.Comparator;

/**
 * A role's permission on keys. A role has one permission per key and range end; granting another
 * replaces it.
 *
 * @param rangeEnd as in etcd: empty for the key alone, a zero byte for all keys from the key on,
 *     otherwise the exclusive end
 */
public record Permission(Kind kind, Bytes key, Bytes rangeEnd) {
    /** The order in which a role keeps its permissions. */
    static final Comparator<Permission> BY_RANGE =
            Comparator.comparing(Permission::key).thenComparing(Permission::rangeEnd);

    private static final Bytes OPEN_END = Bytes.wrap(new byte[] {0});

    public Permission {
        requireNonNull(kind, "kind");
        requireNonNull(key, "key");
        requireNonNull(rangeEnd, "rangeEnd");
    }

    /** The permitted access. */
    public enum Kind {
        READ,
        WRITE,
        READWRITE;

        boolean allows(Need.Use use) {
            return switch (this) {
                case READ -> use == Need.Use.READ;
                case WRITE -> use == Need.Use.WRITE;
                case READWRITE -> true;
            };
        }
    }

    /** Returns whether it has a key, and a range that can contain one. */
    public boolean valid() {
        return !key.isEmpty()
                && (rangeEnd.isEmpty() || rangeEnd.equals(OPEN_END) || key.compareTo(rangeEnd) < 0);
    }

    public KeyRange range() {
        if (rangeEnd.isEmpty()) {
            return KeyRange.single(key);
        }
        return new KeyRange(key, rangeEnd.equals(OPEN_END) ? Bytes.EMPTY : rangeEnd);
    }

    boolean sameRange(Bytes otherKey, Bytes otherEnd) {
        return key.equals(otherKey) && rangeEnd.equals(otherEnd);
    }
}
