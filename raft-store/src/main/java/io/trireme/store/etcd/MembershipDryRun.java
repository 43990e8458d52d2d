package io.trireme.store.etcd;

import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;

/**
 * etcd's Cluster service under another name, whose changes are checked but not made. A flag in the
 * request would not do: a server of the first release would ignore it and make the change.
 *
 * @param service a {@link ClusterService} over {@link io.trireme.store.Members#dryRun}
 */
record MembershipDryRun(ClusterService service) implements BindableService {
    private static final String NAME = "trireme.v1.ClusterDryRun";

    /** Sends a client's calls of the Cluster service here. */
    static final ClientInterceptor REDIRECT =
            new ClientInterceptor() {
                @Override
                public <Q, A> ClientCall<Q, A> interceptCall(
                        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                    return next.newCall(renamed(method), options);
                }
            };

    @Override
    public ServerServiceDefinition bindService() {
        var builder = ServerServiceDefinition.builder(NAME);
        service.bindService().getMethods().forEach(method -> add(builder, method));
        return builder.build();
    }

    private static <Q, A> void add(
            ServerServiceDefinition.Builder builder, ServerMethodDefinition<Q, A> method) {
        builder.addMethod(renamed(method.getMethodDescriptor()), method.getServerCallHandler());
    }

    private static <Q, A> MethodDescriptor<Q, A> renamed(MethodDescriptor<Q, A> method) {
        return method.toBuilder()
                .setFullMethodName(
                        MethodDescriptor.generateFullMethodName(NAME, method.getBareMethodName()))
                .build();
    }
}
