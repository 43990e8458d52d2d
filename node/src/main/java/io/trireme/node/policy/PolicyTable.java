package io.trireme.node.policy;

import static io.trireme.node.policy.PolicyPlan.TABLE;

import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.NftObject;
import io.trireme.node.linux.Nftables;
import io.trireme.node.linux.Transaction;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Set;

/** The kernel's table and the memory of its content. Discard it after a failure. For one thread. */
final class PolicyTable {
    private static final Logger log = LoggerFactory.getLogger(PolicyTable.class);

    private final Nftables nftables;
    private Set<NftObject> applied = Set.of();
    private boolean known;

    PolicyTable(Nftables nftables) {
        this.nftables = nftables;
    }

    /** Has the next {@link #apply} write everything if another program has flushed the table. */
    void check() throws InterruptedException {
        if (!applied.isEmpty() && !nftables.isSetInUse(TABLE, PolicyPlan.BASE_SET)) {
            log.atWarn().log("NetworkPolicy rules were removed by another program");
            known = false;
        }
    }

    /** Makes one transaction, or none if nothing differs. An empty plan deletes the table. */
    void apply(Set<NftObject> plan) throws InterruptedException {
        if (known && plan.equals(applied)) {
            return;
        }
        if (plan.isEmpty()) {
            nftables.apply(Transaction.deleteTable(TABLE));
        } else if (known && !applied.isEmpty()) {
            nftables.apply(
                    Transaction.incremental(TABLE, missing(plan, applied), missing(applied, plan)));
        } else {
            rewrite(plan);
        }
        applied = plan;
        known = true;
    }

    private void rewrite(Set<NftObject> plan) throws InterruptedException {
        try {
            nftables.apply(Transaction.full(TABLE, plan, nftables.list(TABLE)));
        } catch (CommandException e) {
            log.atWarn()
                    .addKeyValue("cause", e.getMessage())
                    .log("cannot rewrite the NetworkPolicy table; replacing it");
            nftables.apply(Transaction.replace(TABLE, plan));
        }
    }

    private static List<NftObject> missing(Set<NftObject> objects, Set<NftObject> from) {
        return objects.stream().filter(object -> !from.contains(object)).toList();
    }
}
