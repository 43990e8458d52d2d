package io.trireme.machine.install;

import io.trireme.config.ServerConfig;
import io.trireme.config.ShellText;
import io.trireme.operations.join.ClusterTokens;
import io.trireme.operations.join.JoinClient;
import io.trireme.operations.join.JoinObjects;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The {@code join} commands that complete a recovered cluster.
 *
 * @param formerServers by name. Each token lets a machine take over that Node, at any address, so
 *     that its labels and local volumes stay
 */
public record RejoinCommands(
        SortedMap<String, String> formerServers, String server, String worker) {
    /** Follows each advice to delete a Node. */
    static final String FENCED_POD_REMEDY =
            "If a fenced pod then stays with the Event FailoverImpossible, power its machine off, delete the pod with --force, and delete its VolumeAttachments.";

    private static final Duration LIFETIME = Duration.ofHours(24);

    static RejoinCommands create(
            Machine machine, ServerConfig config, JoinClient admin, List<String> former)
            throws IOException, InterruptedException {
        Waiter waiter = machine.waiter();
        waiter.until(
                "the first write",
                () -> JoinObjects.ensure(admin.api(), config.apiForClients(), config.clientCa()));
        var tokens = new ClusterTokens(admin.api(), config.pkiDir());
        var expiration = Optional.of(machine.now().plus(LIFETIME));
        var byName = new TreeMap<String, String>();
        for (String name : former) {
            byName.put(
                    name,
                    waiter.get("a token", () -> tokens.create(true, expiration, Optional.of(name)))
                                    .command(config.apiAdvertise())
                            + " --name "
                            + ShellText.quoted(name));
        }
        return new RejoinCommands(
                byName,
                waiter.get("a token", () -> tokens.create(true, expiration))
                        .command(config.apiAdvertise()),
                waiter.get("a token", () -> tokens.create(false, expiration))
                        .command(config.apiAdvertise()));
    }

    /** The next steps, for the operator. */
    public String describe() {
        var text =
                new StringBuilder(
                        "\nThe cluster works again. It survives no failure until it has three servers.\nTo each command below, add the options of that machine's first join, such as --no-agent or --agent-arg.\n");
        formerServers.forEach((name, command) ->
                text.append(
                        "\nOn %s after `trireme leave --force`, or on its replacement:\n    %s\n"
                                .formatted(name, command)));
        return text
                + """

                On a server with a new name:
                    %s

                Workers return by themselves. If this server's address has changed, run this on each:
                    %s

                The tokens expire in %d hours.
                For a machine that will not return, run: kubectl delete node NAME
                %s\
                """
                        .formatted(server, worker, LIFETIME.toHours(), FENCED_POD_REMEDY);
    }
}
