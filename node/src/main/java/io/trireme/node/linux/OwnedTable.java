package io.trireme.node.linux;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;

/**
 * An nftables table that no other program can remove, and that ends with the agent. Old kernels
 * have no such tables, so a failure is only logged. For one thread.
 */
public final class OwnedTable {
    private static final Logger log = LoggerFactory.getLogger(OwnedTable.class);

    private final Nftables nftables;
    private final String table;
    private Optional<Process> owner = Optional.empty();
    private String attempted = "";

    public OwnedTable(Nftables nftables, String table) {
        this.nftables = nftables;
        this.table = table;
    }

    /** A change is not atomic. A failure may be slow, so only the next change retries it. */
    public void sync(String body) throws InterruptedException {
        if (body.equals(attempted) && owner.map(Process::isAlive).orElse(true)) {
            return;
        }
        remove();
        attempted = body;
        try {
            owner = Optional.of(nftables.createOwned(table, body));
        } catch (CommandException e) {
            log.atWarn()
                    .addKeyValue("table", table)
                    .addKeyValue("cause", e.getMessage())
                    .log("cannot protect a table against a flush");
        }
    }

    public void remove() throws InterruptedException {
        attempted = "";
        if (owner.isPresent()) {
            owner.get().destroyForcibly().waitFor();
            owner = Optional.empty();
        }
    }
}
