package io.trireme.store.etcd;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.trireme.store.Store;

import java.time.InstantSource;
import java.util.List;
import java.util.function.LongSupplier;

/** The services and access checks of the etcd API, without its transport. */
final class EtcdServices {
    private final Store store;
    private final EtcdConfig config;
    private final RecentStatus recent;
    private final Headers headers;
    private final Tokens tokens;
    private final Access access;
    private final LongRunningCalls calls = new LongRunningCalls();

    EtcdServices(EtcdConfig config, Store store, InstantSource clock, LongSupplier nanoTime) {
        this.store = store;
        this.config = config;
        this.recent = new RecentStatus(store, System::nanoTime);
        this.headers = new Headers(store, config.clusterId(), recent);
        this.tokens = new Tokens(clock, nanoTime);
        this.access = new Access(store, tokens);
    }

    /**
     * The services behind all their checks, for every transport.
     *
     * @param onLeaderRequired runs for each accepted call that wants a leader
     */
    List<ServerServiceDefinition> definitions(Runnable onLeaderRequired, KvCallDispatch dispatch) {
        // The last one meets a call first.
        List<ServerInterceptor> interceptors =
                List.of(
                        new ResponseBudget(config.limits().answerBytesMax()),
                        new RootRequirement(access),
                        new LeaderRequirement(store, onLeaderRequired),
                        new LearnerFilter(recent),
                        new Credentials.Reader(),
                        dispatch);
        return services().stream()
                .map(service -> ServerInterceptors.intercept(service, interceptors))
                .toList();
    }

    private List<BindableService> services() {
        var checks = new RequestChecks(config.limits());
        var contests = new EtcdMutexes(store, access, calls);
        return List.of(
                new KvService(store, access, headers, checks, calls),
                new WatchService(store, headers, config.limits(), access, calls),
                new LeaseService(store, access, headers),
                new LockService(contests, headers, checks),
                new ElectionService(contests, headers, checks),
                new ClusterService(store, headers, config.clientUrls(), calls),
                new MaintenanceService(store, access, headers),
                new AuthService(store, headers, access, tokens),
                new HealthService());
    }

    LongRunningCalls lastingCalls() {
        return calls;
    }
}
