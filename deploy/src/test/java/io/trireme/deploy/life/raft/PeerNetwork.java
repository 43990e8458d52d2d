package io.trireme.deploy.life.raft;

import com.google.common.collect.MapMaker;

import io.trireme.deploy.life.Machine;
import io.trireme.deploy.life.World;
import io.trireme.deploy.life.runtime.Replaces;
import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.deploy.life.runtime.SimulatedProcess;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.StartFailure;
import io.trireme.store.ratis.transport.Call;
import io.trireme.store.ratis.transport.PeerServer;
import io.trireme.store.ratis.transport.PeerTls;
import io.trireme.store.ratis.transport.Routes;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** The peer ports. Each call has a latency of its own, so calls overtake each other. */
public final class PeerNetwork {
    private static final String TRANSPORT = "io.trireme.store.ratis.transport.";
    private static final Map<SimulatedProcess, Listener> LISTENERS = new LinkedHashMap<>();

    /** The process of each client, which an observer may call from outside. */
    private static final Map<Object, SimulatedProcess> OWNERS =
            new MapMaker().weakKeys().weakValues().makeMap();

    private record Listener(
            Scheduler simulation,
            SimulatedProcess process,
            String address,
            Map<Integer, Routes.Handler<?, ?>> handlers) {
        @SuppressWarnings("unchecked") // A call's kind determines its types.
        <Q, A> CompletableFuture<A> answer(Call<Q, A> call, Q request) {
            try {
                return ((Routes.Handler<Q, A>) handlers.get(call.kind())).answer(request);
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
    }

    private PeerNetwork() {}

    @Replaces(TRANSPORT + "PeerServer")
    public static PeerServer open(
            InetSocketAddress address, PeerTls tls, int bytesMax, Supplier<Routes> routes) {
        var process = SimulatedProcess.current();
        LISTENERS.values().removeIf(one -> !one.simulation.equals(Scheduler.current()));
        LISTENERS.put(
                process,
                new Listener(
                        Scheduler.current(),
                        process,
                        address.getHostString() + ":" + address.getPort(),
                        new HashMap<>()));
        var _ = routes.get();
        return null;
    }

    static void close(SimulatedProcess process) {
        LISTENERS.remove(process);
    }

    @Replaces(TRANSPORT + "Routes")
    public static <Q, A> Routes add(Routes routes, Call<Q, A> call, Routes.Handler<Q, A> handler) {
        LISTENERS.get(SimulatedProcess.current()).handlers.put(call.kind(), handler);
        return routes;
    }

    @Replaces("io.trireme.store.ratis.files.StartFailure")
    public static void requireFree(StoreConfig config) {
        if (!config.peers()
                .get(config.self())
                .getHostString()
                .equals(Machine.current().address())) {
            throw StartFailure.cannotListen(
                    config, new BindException("Cannot assign requested address"));
        }
    }

    @Replaces(TRANSPORT + "PeerClient")
    public static <Q, A> CompletableFuture<A> begin(
            Object client, String address, Call<Q, A> call, Q request, Duration limit) {
        SimulatedProcess.current().requireAlive();
        var caller = OWNERS.computeIfAbsent(client, _ -> SimulatedProcess.current());
        var reply = new CompletableFuture<A>();
        travel(() -> {
            List<Listener> there =
                    LISTENERS.values().stream()
                            .filter(one ->
                                    one.simulation.equals(Scheduler.current())
                                            && one.address.equals(address)
                                            && address.startsWith(
                                                    ((Machine) one.process.hardware()).address()
                                                            + ":"))
                            .toList();
            if (there.isEmpty()) {
                reply.completeExceptionally(new ConnectException("Connection refused"));
            }
            there.stream()
                    .filter(one -> reaches(caller, one.process))
                    .findFirst()
                    .ifPresent(one ->
                            one.process.spawn(
                                    () -> sendBack(one.answer(call, request), caller, reply)));
        });
        return limit(reply, limit.toNanos());
    }

    private static <A> void sendBack(
            CompletableFuture<A> answer, SimulatedProcess caller, CompletableFuture<A> reply) {
        var server = SimulatedProcess.current();
        var _ =
                answer.whenComplete((value, failure) ->
                        travel(() -> {
                            if (caller.isAlive() && server.isAlive() && reaches(server, caller)) {
                                var _ =
                                        failure == null
                                                ? reply.complete(value)
                                                : reply.completeExceptionally(failure);
                            }
                        }));
    }

    private static void travel(Runnable arrival) {
        Scheduler.current()
                .after(
                        Duration.ofNanos(Scheduler.current().random().nextLong(100_000, 3_000_000)),
                        arrival);
    }

    @Replaces(TRANSPORT + "Deadlines")
    public static <T> CompletableFuture<T> limit(CompletableFuture<T> future, long nanos) {
        Scheduler.current()
                .after(
                        Duration.ofNanos(nanos),
                        () -> {
                            if (!future.isDone()) {
                                future.completeExceptionally(new TimeoutException());
                            }
                        });
        return future;
    }

    @Replaces(TRANSPORT + "OnDemandThread")
    public static Executor named(String name) {
        var process = SimulatedProcess.current();
        return task -> process.spawn(task::run);
    }

    @Replaces(TRANSPORT + "PeerTls")
    public static PeerTls read(Object files) {
        return null;
    }

    @Replaces(TRANSPORT + "PeerTls")
    public static void reload(PeerTls tls, Object chain, Object key, Object cas) {}

    private static boolean reaches(SimulatedProcess from, SimulatedProcess to) {
        return World.current().reaches((Machine) from.hardware(), (Machine) to.hardware());
    }
}
