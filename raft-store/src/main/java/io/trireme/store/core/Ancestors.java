package io.trireme.store.core;

import io.trireme.store.Bytes;

import java.util.List;
import java.util.stream.Stream;

/** The row with the ids of the clusters that a state was restored from. It is not hashed. */
public final class Ancestors {
    private static final Bytes ROW = RowKeys.own("ancestors");
    private static final int KEPT = 16;

    private Ancestors() {}

    /** Returns the ids, newest first. */
    public static List<String> read(RowView rows) {
        return rows.find(ROW).orElse(Bytes.EMPTY).toUtf8().lines().toList();
    }

    /**
     * @param parent the cluster of the backup
     * @param earlier the ancestors of that cluster, one on each line
     */
    public static void seed(PendingRows rows, String self, String parent, Bytes earlier) {
        List<String> ids =
                Stream.concat(Stream.of(parent), earlier.toUtf8().lines())
                        .filter(id -> !id.equals(self))
                        .distinct()
                        .limit(KEPT)
                        .toList();
        rows.put(ROW, Bytes.utf8(String.join("\n", ids)));
    }
}
