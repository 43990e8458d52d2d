package io.trireme.node.linux;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The kernel's nftables ruleset, changed through the {@code nft} program. */
public final class Nftables {
    /** Loading the rules of tens of thousands of Services takes minutes on a busy node. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Pattern CHAIN = Pattern.compile("(?m)^\\tchain (\\S+) \\{");
    private static final Pattern SET = Pattern.compile("(?m)^\\t(?:set|map) (\\S+) \\{");

    private final Commands commands;

    /** The names of the objects in a table. */
    public record Contents(List<String> chains, List<String> sets) {}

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

    /**
     * Creates a table that {@code flush ruleset} spares, because it belongs to the returned
     * process. The kernel deletes it when that process ends.
     *
     * @param table family and name
     * @throws CommandException if it is rejected, as before Linux 5.12
     */
    public Process createOwned(String table, String body) throws InterruptedException {
        // Each line is one transaction. A success prints nothing, so a query follows.
        String input =
                "table %s { flags owner; %s }\ndescribe ct direction\n"
                        .formatted(table, body.replace('\n', ';'));
        // With a home directory, nft would save its input there.
        return commands.startSession(
                List.of("env", "HOME=/dev/null", "nft", "--interactive"), input, "ct expression");
    }

    /** Has nft and the kernel validate a script without applying it, and returns their error. */
    public Optional<String> findError(String script) throws InterruptedException {
        var argv = List.of("nft", "--check", "-f", "-");
        var result = commands.execute(argv, script, TIMEOUT);
        return result.exitCode() == 0
                ? Optional.empty()
                : Optional.of(Commands.failure(argv, result).getMessage());
    }

    /**
     * Whether a set exists and a rule uses it. This is a cheap test that nobody has flushed the
     * ruleset or the table. Every {@code nft list} loads all set elements, so this asks for a dry
     * run of the set's deletion instead, which the kernel rejects while the set is in use.
     *
     * @param table family and name
     */
    public boolean isSetInUse(String table, String set) throws InterruptedException {
        var argv = List.of("nft", "--check", "-f", "-");
        var result = commands.execute(argv, "delete set " + table + " " + set + "\n", TIMEOUT);
        if (result.exitCode() == 0 || result.stderr().contains("No such file or directory")) {
            return false;
        }
        // The C library words EBUSY as "Device or resource busy" or as "Resource busy".
        if (result.stderr().contains("esource busy")) {
            return true;
        }
        throw Commands.failure(argv, result);
    }

    /**
     * The chains and the sets, including maps, of a table. Both are empty if it does not exist.
     *
     * @param table family and name
     */
    public Contents list(String table) throws InterruptedException {
        var argv = List.of("nft", "--terse", "-f", "-");
        var result = commands.execute(argv, "list table " + table + "\n", TIMEOUT);
        if (result.exitCode() != 0 && !result.stderr().contains("No such file or directory")) {
            throw Commands.failure(argv, result);
        }
        return new Contents(names(CHAIN, result.stdout()), names(SET, result.stdout()));
    }

    private static List<String> names(Pattern declaration, String listing) {
        return declaration.matcher(listing).results().map(match -> match.group(1)).toList();
    }
}
