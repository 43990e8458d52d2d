package io.trireme.deploy.command;

import io.trireme.client.ApiCall;
import io.trireme.config.admin.AdminClient;
import io.trireme.operations.status.ServerStatus;

import java.io.IOException;
import java.util.ArrayList;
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
        T on(AdminClient server) throws IOException, InterruptedException;
    }

    public static <T> ServerResponses<T> collect(AdminClient client, ApiCall call, Class<T> type)
            throws IOException, InterruptedException {
        return collect(client, server -> server.send(call, type));
    }

    /** Calls the servers in turn, and fails only if all of them fail. */
    public static <T> ServerResponses<T> collect(AdminClient client, Call<T> call)
            throws IOException, InterruptedException {
        var results = new TreeMap<String, T>();
        var failures = new ArrayList<String>();
        for (var server : client.servers()) {
            try {
                results.put(server.name(), call.on(client.on(server.name())));
            } catch (IOException e) {
                failures.add(server.name() + ": " + e.getMessage());
            }
        }

        if (results.isEmpty()) {
            throw new IOException(String.join("; ", failures));
        }
        return new ServerResponses<>(results, failures);
    }

    /** The servers that responded, the ready ones first. */
    public static List<ServerStatus> responding(List<ServerStatus> servers) throws IOException {
        var up =
                servers.stream()
                        .filter(server -> server.raft().isPresent())
                        .sorted((one, other) -> Boolean.compare(other.ready(), one.ready()))
                        .toList();
        if (up.isEmpty()) {
            throw new IOException("no server responded; see trireme status");
        }
        return up;
    }
}
