package io.trireme.node.linux;

import java.time.Duration;
import java.util.List;

/** The kernel's nftables ruleset, changed through the {@code nft} program. */
public final class Nftables {
    /** Loading the rules of tens of thousands of Services takes minutes on a busy node. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Commands commands;

    /** The ruleset of this process's network namespace. */
    public Nftables() {
        this(new Commands());
    }

    public Nftables(Commands commands) {
        this.commands = commands;
    }

    /**
     * Applies a script as one transaction: all of it takes effect at once, or nothing does.
     *
     * @throws CommandException with nft's message if the script is rejected
     */
    public void apply(String script) throws InterruptedException {
        commands.run(List.of("nft", "-f", "-"), script, TIMEOUT);
    }
}
