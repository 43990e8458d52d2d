package io.trireme.node.cri;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.trireme.node.cri.v1.ContainerdTasks;
import io.trireme.node.cri.v1.TasksGrpc;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The tasks that containerd leaks when a start is canceled between a task's creation and its start
 * (https://github.com/containerd/containerd/issues/11037). It reports such a container as exited
 * but refuses to remove it or its sandbox, and no CRI call deletes the task.
 */
final class LeakedTasks {
    private static final Pattern REFUSAL = Pattern.compile("cannot delete running task (\\w+):");
    private static final Metadata.Key<String> NAMESPACE =
            Metadata.Key.of("containerd-namespace", Metadata.ASCII_STRING_MARSHALLER);
    private static final String CRI_NAMESPACE = "k8s.io";

    private LeakedTasks() {}

    /** The id of the container whose task made a removal fail. */
    static Optional<String> findIn(CriException failure) {
        return REFUSAL.matcher(failure.description()).results().findFirst().map(it -> it.group(1));
    }

    static ContainerdTasks.DeleteResponse delete(Channel channel, String id, Duration timeout) {
        var headers = new Metadata();
        headers.put(NAMESPACE, CRI_NAMESPACE);
        return TasksGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withDeadlineAfter(timeout)
                .delete(ContainerdTasks.DeleteTaskRequest.newBuilder().setContainerId(id).build());
    }
}
