package io.trireme.node.kubelet.server;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.RunningPods;
import io.trireme.node.kubelet.logs.ContainerLogs;
import io.trireme.node.kubelet.logs.LogOptions;
import io.trireme.node.kubelet.logs.LogReader;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;

/** {@code /containerLogs/NAMESPACE/POD/CONTAINER}. */
record LogsEndpoint(RunningPods pods, ContainerRuntime runtime, InstantSource clock) {
    ApiReply reply(ApiRequest request, List<String> parameters) throws InterruptedException {
        if (parameters.size() != 3) {
            throw Rejections.pageNotFound();
        }
        var query = LogQuery.parse(request.query(), clock.instant());
        String podName = parameters.get(1);
        var pod =
                pods.findPod(parameters.getFirst(), podName)
                        .orElseThrow(
                                () -> Rejections.of(404, "pod \"" + podName + "\" does not exist"));
        String id = PodContainers.requireWithLog(pod, parameters.getLast(), query.previous());
        var container =
                runtime.findContainer(id)
                        .orElseThrow(() ->
                                Rejections.of(400, "unable to retrieve container logs for " + id));
        var log = Path.of(container.getLogPath());
        return new ApiReply.Streaming(
                200,
                HttpHeaders.of("Content-Type", "text/plain"),
                sink -> write(id, log, query, sink));
    }

    private void write(String id, Path log, LogQuery query, BodySink sink)
            throws IOException, InterruptedException {
        try (var reader = open(log, query.options())) {
            if (!query.follow()) {
                reader.copyTo(sink::write);
                return;
            }
            // A sink with an action is closed when the server stops; others may finish.
            sink.onClose(() -> {});
            sink.flush();
            reader.follow(
                    bytes -> {
                        sink.write(bytes);
                        sink.flush();
                    },
                    () -> sink.isOpen() && isRunning(id));
            if (!sink.isOpen()) {
                throw new IOException("the stream closed before the end of the log");
            }
        }
    }

    /** Nothing has been sent yet, so a rejection still becomes the reply. */
    private static LogReader open(Path log, LogOptions options) throws InterruptedException {
        try {
            return LogReader.open(log, options);
        } catch (IOException e) {
            throw Rejections.of(400, ContainerLogs.describe(log, e));
        }
    }

    private boolean isRunning(String id) throws InterruptedException {
        try {
            return runtime.findContainer(id)
                    .filter(status -> status.getState() == Cri.ContainerState.CONTAINER_RUNNING)
                    .isPresent();
        } catch (CriException _) {
            // Containers outlive a restart of the runtime, during which calls fail in several ways.
            return true;
        }
    }
}
