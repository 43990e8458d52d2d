package io.trireme.node.linux;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Set;

/** An nftables table and the memory of its content. Not thread-safe. */
public final class SyncedTable {
    private static final Logger log = LoggerFactory.getLogger(SyncedTable.class);

    private final Nftables nftables;
    private final String table;
    private final String baseSet;
    private Set<NftObject> applied = Set.of();
    private boolean known;

    /**
     * @param table family and name
     * @param baseSet a set that a rule of every plan uses
     */
    public SyncedTable(Nftables nftables, String table, String baseSet) {
        this.nftables = nftables;
        this.table = table;
        this.baseSet = baseSet;
    }

    /** Has the next {@link #apply} write everything if another program has flushed the table. */
    public void check() throws InterruptedException {
        if (known && !applied.isEmpty() && !nftables.isSetInUse(table, baseSet)) {
            log.atWarn().addKeyValue("table", table).log("rules were removed by another program");
            known = false;
        }
    }

    /** Makes one transaction, or none if nothing differs. An empty plan deletes the table. */
    public void apply(Set<NftObject> plan) throws InterruptedException {
        if (known && plan.equals(applied)) {
            return;
        }
        boolean incremental = known && !applied.isEmpty();
        // After a failure, the content is unknown.
        known = false;
        if (plan.isEmpty()) {
            nftables.apply(Transaction.deleteTable(table));
        } else if (incremental) {
            nftables.apply(
                    Transaction.incremental(table, missing(plan, applied), missing(applied, plan)));
        } else {
            rewrite(plan);
        }
        applied = plan;
        known = true;
    }

    private void rewrite(Set<NftObject> plan) throws InterruptedException {
        try {
            nftables.apply(Transaction.full(table, plan, nftables.list(table)));
        } catch (CommandException e) {
            log.atWarn()
                    .addKeyValue("table", table)
                    .addKeyValue("cause", e.getMessage())
                    .log("cannot rewrite a table; replacing it");
            nftables.apply(Transaction.replace(table, plan));
        }
    }

    private static List<NftObject> missing(Set<NftObject> objects, Set<NftObject> from) {
        return objects.stream().filter(object -> !from.contains(object)).toList();
    }
}
