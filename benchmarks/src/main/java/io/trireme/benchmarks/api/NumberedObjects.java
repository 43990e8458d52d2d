package io.trireme.benchmarks.api;

import io.netty.handler.codec.http.HttpMethod;
import io.trireme.benchmarks.load.ClosedLoop;

import java.util.Base64;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Objects of one kind in one namespace, which are numbered from 0 and only ever created. */
public final class NumberedObjects {
    private static final int OK = 200;
    private static final int CREATED = 201;
    private static final int CONFLICT = 409;
    private static final int LOST = -1;
    private static final String NAMESPACES = "/api/v1/namespaces";
    private static final String PREFIX = "object-";

    /** What a server adds itself comes to about 1,300 bytes. */
    private static final String POD =
            """
            {"apiVersion":"v1","kind":"Pod","metadata":{"name":"NAME","labels":{"app":"many"}\
            ,"annotations":{"example.test/filler":"FILLER"}},"spec":{\
            "schedulerName":"nobody","automountServiceAccountToken":false,"containers":[{\
            "name":"main","image":"example.test/main:1","ports":[{"containerPort":8080}],\
            "env":[{"name":"A","value":"1"},{"name":"B","value":"2"}],\
            "resources":{"requests":{"cpu":"100m","memory":"64Mi"}}}]}}\
            """
                    .replace("FILLER", "x".repeat(1_500));

    private static final String CONFIG_MAP =
            """
            {"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"NAME"},"data":{"value":"FILLER"}}\
            """
                    .replace("FILLER", "x".repeat(1_024));

    private static final String SECRET =
            """
            {"apiVersion":"v1","kind":"Secret","metadata":{"name":"NAME"},"data":{"value":"FILLER"}}\
            """;

    private final String path;
    private final BodyTemplate body;
    private final AtomicInteger next = new AtomicInteger();

    private NumberedObjects(String namespace, String resource, String template) {
        this.path = NAMESPACES + "/" + namespace + "/" + resource;
        this.body = new BodyTemplate(template.replaceFirst("NAME", PREFIX + BodyTemplate.NUMBER));
    }

    /** Pods that no scheduler takes, of about 3 KiB each as they are stored. */
    public static NumberedObjects pods(String namespace) {
        return new NumberedObjects(namespace, "pods", POD);
    }

    /** ConfigMaps with 1 KiB of data. */
    public static NumberedObjects configMaps(String namespace) {
        return new NumberedObjects(namespace, "configmaps", CONFIG_MAP);
    }

    /** Secrets with 500 KiB of random data. */
    public static NumberedObjects largeSecrets(String namespace) {
        byte[] data = new byte[500 << 10];
        new SplittableRandom(0).nextBytes(data);
        return new NumberedObjects(
                namespace,
                "secrets",
                SECRET.replace("FILLER", Base64.getEncoder().encodeToString(data)));
    }

    /**
     * Creates a namespace and its default ServiceAccount, unless they exist. Pods need the account,
     * and a control plane may have no controller that creates it.
     */
    public static void createNamespace(HttpConnections connections, String name)
            throws InterruptedException {
        String json = "{\"apiVersion\":\"v1\",\"kind\":\"%s\",\"metadata\":{\"name\":\"%s\"}}";
        connections
                .call(HttpMethod.POST, NAMESPACES, json.formatted("Namespace", name))
                .require(CREATED, CONFLICT);
        connections
                .call(
                        HttpMethod.POST,
                        NAMESPACES + "/" + name + "/serviceaccounts",
                        json.formatted("ServiceAccount", "default"))
                .require(CREATED, CONFLICT);
    }

    /** The path of the collection. */
    public String path() {
        return path;
    }

    public String path(int number) {
        return path + "/" + PREFIX + BodyTemplate.digits(number);
    }

    /** The number of creates that were sent. */
    public int count() {
        return next.get();
    }

    /** Reads the resourceVersion of an object. */
    public String version(HttpConnections connections, int number) throws InterruptedException {
        return connections
                .call(HttpMethod.GET, path(number), "")
                .require(OK)
                .findVersion()
                .orElseThrow();
    }

    /** Creates the next object, for a closed loop with a client on each connection. */
    public ClosedLoop.Call create(HttpConnections connections) {
        return (client, end) ->
                connections.post(
                        client,
                        path,
                        body.with(next.getAndIncrement()),
                        status -> end.ended(status != CREATED));
    }

    /**
     * Creates objects on all connections until there are at least {@code count}.
     *
     * @throws IllegalStateException if a create failed
     */
    public void growTo(HttpConnections connections, int count) throws InterruptedException {
        var open = new CountDownLatch(connections.count());
        var failed = new AtomicInteger();
        for (int connection = 0; connection < connections.count(); connection++) {
            createNext(connections, connection, count, failed, open);
        }
        open.await();
        if (failed.get() != 0) {
            throw new IllegalStateException(
                    "POST "
                            + path
                            + (failed.get() == LOST
                                    ? " lost its connection"
                                    : " returned status " + failed));
        }
    }

    private void createNext(
            HttpConnections connections,
            int connection,
            int count,
            AtomicInteger failed,
            CountDownLatch open) {
        int number = failed.get() == 0 ? next.getAndUpdate(n -> n < count ? n + 1 : n) : count;
        if (number >= count) {
            open.countDown();
            return;
        }
        connections.post(
                connection,
                path,
                body.with(number),
                status -> {
                    if (status != CREATED) {
                        failed.compareAndSet(0, status == 0 ? LOST : status);
                    }
                    createNext(connections, connection, count, failed, open);
                });
    }
}
