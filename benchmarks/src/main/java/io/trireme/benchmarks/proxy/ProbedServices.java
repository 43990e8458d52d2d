package io.trireme.benchmarks.proxy;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDR;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDRBuilder;
import io.trireme.client.ApiClient;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/**
 * Services whose endpoints are all addresses of this namespace. One server answers at all of them
 * with the address that was called, so a connection shows which endpoints the kernel has.
 */
final class ProbedServices implements AutoCloseable {
    static final String SERVICE_RANGE = "10.112.0.0/16";
    static final String ENDPOINT_RANGE = "10.128.0.0/9";
    static final int COUNT_MAX = 60_000;

    private static final int WRITERS = 32;
    private static final int CONNECT_MILLIS = 200;
    private static final Duration LIMIT = Duration.ofMinutes(10);

    private final ApiClient client;
    private final ServerSocket server;
    private int nextEndpoint;

    ProbedServices(ApiClient client) throws IOException {
        this.client = client;
        this.server = new ServerSocket(0);
        Thread.ofPlatform().name("endpoints").daemon().start(this::serve);
    }

    /** Creates Services with two endpoints each. */
    void create(int count) throws InterruptedException, ExecutionException {
        client.resource(ServiceCIDR.class)
                .create(
                        new ServiceCIDRBuilder()
                                .withNewMetadata()
                                .withName("benchmark")
                                .endMetadata()
                                .withNewSpec()
                                .withCidrs(SERVICE_RANGE)
                                .endSpec()
                                .build());
        List<Callable<EndpointSlice>> tasks =
                IntStream.range(0, count).mapToObj(this::creation).toList();
        try (var writers = Executors.newFixedThreadPool(WRITERS)) {
            for (var result : writers.invokeAll(tasks)) {
                result.get();
            }
        }
    }

    /**
     * Gives a Service new endpoints, and returns the milliseconds until a connection gets there.
     */
    double change(int service, int endpoints) throws InterruptedException {
        var slices = client.resource(EndpointSlice.class);
        EndpointSlice slice = slices.require("default", name(service));
        slice.setEndpoints(newEndpoints(endpoints));
        slices.update(slice);
        return millisUntilReached(service, slice);
    }

    /** The milliseconds until a connection gets to the present endpoints of a Service. */
    double millisUntilReached(int service) throws InterruptedException {
        return millisUntilReached(
                service, client.resource(EndpointSlice.class).require("default", name(service)));
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    private double millisUntilReached(int service, EndpointSlice slice)
            throws InterruptedException {
        long start = System.nanoTime();
        List<String> wanted =
                slice.getEndpoints().stream()
                        .map(endpoint -> endpoint.getAddresses().getFirst())
                        .toList();
        while (!wanted.contains(probe(service))) {
            if (System.nanoTime() - start > LIMIT.toNanos()) {
                throw new IllegalStateException(
                        name(service) + " was not programmed within " + LIMIT);
            }
            Thread.sleep(2);
        }
        return (System.nanoTime() - start) / 1e6;
    }

    /** The endpoint that a new connection reaches; empty if there is none. */
    private static String probe(int service) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(clusterIp(service), 80), CONNECT_MILLIS);
            return InetAddress.getByAddress(socket.getInputStream().readAllBytes())
                    .getHostAddress();
        } catch (IOException _) {
            return "";
        }
    }

    private void serve() {
        while (!server.isClosed()) {
            try (Socket connection = server.accept()) {
                connection.getOutputStream().write(connection.getLocalAddress().getAddress());
            } catch (IOException _) {
                // The probe tries again.
            }
        }
    }

    private Callable<EndpointSlice> creation(int number) {
        Service service =
                new ServiceBuilder()
                        .withNewMetadata()
                        .withNamespace("default")
                        .withName(name(number))
                        .endMetadata()
                        .withNewSpec()
                        .withClusterIP(clusterIp(number))
                        .addNewPort()
                        .withPort(80)
                        .endPort()
                        .endSpec()
                        .build();
        EndpointSlice slice =
                new EndpointSliceBuilder()
                        .withNewMetadata()
                        .withNamespace("default")
                        .withName(name(number))
                        .addToLabels("kubernetes.io/service-name", name(number))
                        .endMetadata()
                        .withAddressType("IPv4")
                        .addNewPort()
                        .withName("")
                        .withPort(server.getLocalPort())
                        .endPort()
                        .withEndpoints(newEndpoints(2))
                        .build();
        return () -> {
            client.resource(Service.class).create(service);
            return client.resource(EndpointSlice.class).create(slice);
        };
    }

    private List<Endpoint> newEndpoints(int count) {
        int first = nextEndpoint;
        nextEndpoint += count;
        return IntStream.range(first, nextEndpoint)
                .mapToObj(
                        i -> "10." + (128 + i / 62_500) + "." + i / 250 % 250 + "." + (1 + i % 250))
                .map(address ->
                        new EndpointBuilder().withAddresses(address).withNodeName("other").build())
                .toList();
    }

    private static String name(int service) {
        return "service-" + service;
    }

    private static String clusterIp(int service) {
        return "10.112." + service / 250 + "." + (1 + service % 250);
    }
}
