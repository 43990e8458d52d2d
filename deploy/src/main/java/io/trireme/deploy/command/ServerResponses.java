package io.trireme.deploy.command;

import io.trireme.client.ApiCall;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.ClientErrorException;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The results of one call for each server.
 *
 * @param failures a sentence for each server that has no result
 */
public record ServerResponses<T>(SortedMap<String, T> results, List<String> failures) {
    /** A call for one server. */
    public interface Call<T> {
        T on(String server) throws IOException, InterruptedException;
    }

    public static <T> ServerResponses<T> collect(AdminClient client, ApiCall call, Class<T> type)
            throws IOException, InterruptedException {
        return collect(client, server -> send(client, server, call, type));
    }

    /** Calls one server. The header keeps another server at its address from handling the call. */
    public static <T> T send(AdminClient client, String server, ApiCall call, Class<T> type)
            throws IOException, InterruptedException {
        return client.on(server).send(call.withHeader(AdminClient.SERVER_HEADER, server), type);
    }

    /**
     * Sends a call that changes nothing to one server after another, because a server may respond
     * and yet be cut off from the quorum. The client stays with the server that has succeeded.
     */
    public static <T> T first(AdminClient client, ApiCall call, Class<T> type)
            throws IOException, InterruptedException {
        var failures = new ArrayList<String>();
        do {
            try {
                return client.send(call, type);
            } catch (ClientErrorException e) {
                throw e;
            } catch (IOException e) {
                failures.add(e.getMessage());
            }
        } while (failures.size() < client.servers().size());
        throw new IOException(
                "no server could handle the request (%s); nothing was changed, see `trireme status`"
                        .formatted(String.join("; ", new LinkedHashSet<>(failures))));
    }

    /** Calls the servers in turn, and fails only if all of them fail. */
    public static <T> ServerResponses<T> collect(AdminClient client, Call<T> call)
            throws IOException, InterruptedException {
        var results = new TreeMap<String, T>();
        var failures = new ArrayList<String>();
        for (var server : client.servers()) {
            try {
                results.put(server.name(), call.on(server.name()));
            } catch (IOException e) {
                failures.add(server.name() + ": " + e.getMessage());
            }
        }

        if (results.isEmpty()) {
            throw new IOException(String.join("; ", failures));
        }
        return new ServerResponses<>(results, failures);
    }
}
