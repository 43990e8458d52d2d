package io.trireme.deploy.life;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.User;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.loopback.LoopbackTransport;
import io.trireme.config.pki.Credential;
import io.trireme.deploy.life.runtime.Replaces;
import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.deploy.life.runtime.SimulatedProcess;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

import javax.net.ssl.SSLContext;

/**
 * A model of HTTPS: it checks both sides' certificates, and calls the routes in the server's
 * process.
 */
public record Https(List<URI> servers, Credential client) implements ApiTransport {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** Carries the files' content through the product's {@link Endpoint}. */
    private static final class Context extends SSLContext {
        private final Credential credential;

        Context(Credential credential) {
            super(null, null, "TLS");
            this.credential = credential;
        }
    }

    @Replaces({"io.trireme.client.tls.TlsContexts", "io.trireme.node.agent.AgentAccess#mutualTls"})
    public static SSLContext mutual(Path ca, Path certificate, Path key) throws IOException {
        return new Context(Credential.read(new ServerConfig.Shown(ca, certificate, key)));
    }

    @Replaces("io.trireme.config.admin.AdminClient")
    public static ApiTransport connect(AdminClient client, Endpoint endpoint)
            throws InterruptedException {
        var servers = new ArrayList<>(endpoint.servers());
        Collections.shuffle(servers, Scheduler.current().random());
        return new Https(servers, ((Context) endpoint.authenticate().tls()).credential);
    }

    @Replaces("io.trireme.operations.status.StatusReader")
    public static List<URI> readApis(Object reader) {
        return World.current().members().stream().map(Machine::api).toList();
    }

    /**
     * Whether the holder of one credential accepts another in a handshake. Dates and names are not
     * checked.
     */
    public static boolean accepts(Credential verifier, Credential shown) {
        return Cryptography.belongTogether(shown.chain().getFirst(), shown.key())
                && new Credential(shown.chain(), shown.key(), verifier.cas()).isSignedByCa();
    }

    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        String problem = "no server has that address";
        for (URI address : servers) {
            Optional<Machine> machine =
                    World.current().machines().stream()
                            .filter(one -> one.address().equals(address.getHost()) && reaches(one))
                            .findFirst();
            Thread.sleep(
                    machine.isPresent()
                            ? Duration.ofMillis(Scheduler.current().random().nextInt(1, 20))
                            : CONNECT_TIMEOUT);
            Optional<ServerProcess> server = machine.flatMap(Machine::findServer);
            if (server.filter(
                            one ->
                                    accepts(one.apiCredential(), client)
                                            && accepts(client, one.apiCredential()))
                    .isPresent()) {
                return send(server.get(), call);
            }
            problem =
                    (server.isPresent() ? "no TLS handshake with " : "cannot connect to ")
                            + address;
        }
        throw ApiUnreachableException.withoutEffect(problem, null);
    }

    /** A partition does not separate the administrator's own computer from any server. */
    private static boolean reaches(Machine target) {
        return SimulatedProcess.current().hardware() instanceof Machine own
                ? World.current().reaches(own, target)
                : target.isOn();
    }

    private static ApiResponse send(ServerProcess server, ApiCall call)
            throws InterruptedException {
        var response = server.process().submit(() -> server.transport().call(call));
        BooleanSupplier done = () -> response.isDone() || !server.process().isAlive();
        if (!call.readOnly()) {
            World.current().administrator().track(done);
            SimulatedProcess.current().wrote(call.method() + " " + call.pathAndQuery());
        }
        Scheduler.current().await(AdminClient.TIMEOUT, done);
        if (!response.isDone() || !reaches(server.machine())) {
            throw ApiUnreachableException.outcomeUnknown("no response from " + server.name(), null);
        }
        return response.join();
    }

    /** The whole response arrives at once, so it must have an end. */
    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        if (call.pathAndQuery().contains("watch=")) {
            throw new AssertionError("watches are not simulated");
        }
        ApiResponse whole = call(call);
        var reply =
                new ApiReply.Full(
                        whole.status(),
                        HttpHeaders.of("Content-Type", "application/jsonl"),
                        whole.body());
        return new LoopbackTransport((_, _) -> reply, User.of("client")).stream(call);
    }

    @Override
    public void close() {}
}
