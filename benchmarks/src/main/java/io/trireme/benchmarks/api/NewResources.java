package io.trireme.benchmarks.api;

import io.trireme.chaostests.cluster.RunningCluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Defines custom resources at one server and asks all of them for lists. */
final class NewResources implements AutoCloseable {
    private static final String DEFINITIONS =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final int OK = 200;
    private static final int CREATED = 201;
    private static final int NOT_FOUND = 404;
    private static final int NOT_YET = 503;

    /** The first takes the definitions. */
    private final List<HttpConnections> servers = new ArrayList<>();

    static NewResources open(RunningCluster cluster) throws IOException, InterruptedException {
        var opened = new NewResources();
        try {
            for (String server : cluster.servers()) {
                opened.servers.add(HttpConnections.open(cluster, server, 1));
            }
        } catch (IOException | InterruptedException e) {
            opened.close();
            throw e;
        }
        return opened;
    }

    /** From sending the definition until the last server has answered with a list. */
    double millisUntilServed(int number) {
        String group = "bench-" + number + ".example.test";
        long began = System.nanoTime();
        var created = new CompletableFuture<Integer>();
        servers.getFirst()
                .post(0, DEFINITIONS, Protocol.JSON.encode(definition(group)), created::complete);
        requireStatus(CREATED, created.join());
        var lists =
                servers.stream()
                        .map(server -> {
                            var status = new CompletableFuture<Integer>();
                            ask(server, "/apis/" + group + "/v1/gears", status);
                            return status;
                        })
                        .toList();
        lists.forEach(status -> requireStatus(OK, status.join()));
        return (System.nanoTime() - began) / 1e6;
    }

    /** Again and again, as long as there is no such resource. */
    private static void ask(HttpConnections server, String path, CompletableFuture<Integer> last) {
        server.get(
                0,
                path,
                "application/json",
                status -> {
                    if (status == NOT_FOUND || status == NOT_YET) {
                        ask(server, path, last);
                    } else {
                        last.complete(status);
                    }
                });
    }

    private static void requireStatus(int wanted, int status) {
        if (status != wanted) {
            throw new IllegalStateException("a new resource was answered with status " + status);
        }
    }

    private static String definition(String group) {
        return """
        {"metadata":{"name":"gears.%1$s"},"spec":{"group":"%1$s","scope":"Cluster",\
        "names":{"plural":"gears","kind":"Gear"},"versions":[{"name":"v1","served":true,\
        "storage":true,"schema":{"openAPIV3Schema":{"type":"object"}}}]}}\
        """
                .formatted(group);
    }

    @Override
    public void close() {
        servers.forEach(HttpConnections::close);
    }
}
