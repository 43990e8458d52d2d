package io.trireme.machine.install;

import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.wait.Wait;
import io.trireme.node.agent.AgentAccess;
import io.trireme.node.agent.AgentConfigException;
import io.trireme.node.agent.CaHash;
import io.trireme.operations.join.JoinClient;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The wait for a cluster whose machines boot in any order. It changes nothing. */
record ClusterSearch(
        List<HostPort> servers, Probe probe, Duration timeout, Consumer<String> progress) {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** The result of one call to a server's API. */
    sealed interface State {}

    record Ready() implements State {}

    /** A server of this cluster that is starting, or has no quorum. */
    record NotReady() implements State {}

    record OtherCa() implements State {}

    record Unreachable(String reason) implements State {}

    static State probe(HostPort server, CaHash ca) throws InterruptedException {
        URI url = JoinClient.url(server);
        try (var client = new JoinClient(List.of(url), AgentAccess.pinnedTls(url, ca))) {
            client.requireReady();
            return new Ready();
        } catch (AgentConfigException _) {
            return new OtherCa();
        } catch (ApiClientException e) {
            // A cluster may reject anonymous requests. The join then waits for readiness.
            return e.code() == 401 || e.isForbidden() ? new Ready() : new NotReady();
        } catch (ApiUnreachableException _) {
            return new NotReady();
        } catch (IOException e) {
            return new Unreachable(e.getMessage());
        }
    }

    interface Probe {
        State of(HostPort server) throws InterruptedException;
    }

    HostPort awaitServer() throws IOException, InterruptedException {
        return await("a ready server", Optional.empty()).orElseThrow();
    }

    /**
     * Returns a ready server, or nothing once all have proven that they are empty. Neither silence
     * nor a majority is enough, because the one missing machine may have the cluster's data.
     */
    Optional<HostPort> awaitServerOrAllEmpty(EmptyServerChallenge empty)
            throws IOException, InterruptedException {
        return await(
                "a ready server, or for all servers to confirm that they are empty",
                Optional.of(empty));
    }

    private Optional<HostPort> await(String goal, Optional<EmptyServerChallenge> empty)
            throws IOException, InterruptedException {
        Wait wait = Wait.upTo(timeout).every(PERIOD);
        var shown = new HashSet<String>();
        while (true) {
            var states = new LinkedHashMap<HostPort, State>();
            for (HostPort server : servers) {
                states.put(server, probe.of(server));
                if (states.get(server) instanceof Ready) {
                    return Optional.of(server);
                }
            }
            var obstacles = new ArrayList<String>();
            states.forEach((server, state) ->
                    findObstacle(server, state, empty).ifPresent(obstacles::add));
            if (obstacles.isEmpty()) {
                return Optional.empty();
            }
            String reasons = String.join("; ", obstacles);
            if (states.containsValue(new OtherCa()) && !states.containsValue(new NotReady())) {
                throw new ConfigException(
                        "the secrets file or token is for another cluster, or older than a CA rotation: "
                                + reasons
                                + ". Nothing was changed; `trireme prepare --existing DIR` on a server writes current files");
            }
            if (!wait.pause()) {
                throw new IOException(
                        "nothing was changed after %d s (--timeout) of waiting for %s: %s"
                                .formatted(timeout.toSeconds(), goal, reasons));
            }
            if (shown.add(reasons)) {
                progress.accept("Waiting for " + goal + ": " + reasons);
            }
        }
    }

    private static Optional<String> findObstacle(
            HostPort server, State state, Optional<EmptyServerChallenge> empty) {
        return switch (state) {
            case Ready _, NotReady _ -> Optional.of(server + " is starting, or has no quorum");
            case OtherCa _ -> Optional.of(server + " has another CA");
            case Unreachable(String reason) ->
                    empty.isPresent() ? empty.get().findDoubt(server.host()) : Optional.of(reason);
        };
    }
}
