package io.trireme.deploy.command.volume;

import io.trireme.config.admin.AdminClient;
import io.trireme.config.wait.Wait;
import io.trireme.deploy.command.Retry;
import io.trireme.deploy.command.ServerResponses;
import io.trireme.protection.volume.VolumeRequest;
import io.trireme.protection.volume.VolumeTask;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Starts tasks of volumes and follows them, for any command. They go on if it is interrupted. */
public record VolumeTasks(AdminClient client, PrintWriter out, PrintWriter progress) {
    private static final Duration POLL = Duration.ofMillis(250);

    /** Prints what a request would do. */
    public VolumeRequest.Plan explain(VolumeRequest request)
            throws IOException, InterruptedException {
        var call = AdminClient.jsonPost(VolumeRequest.PLAN, request);
        var plan = ServerResponses.first(client, call, VolumeRequest.Plan.class);
        plan.effects().forEach(out::println);
        plan.omissions().forEach(reason -> out.println("warning: " + reason));
        out.flush();
        return plan;
    }

    public List<VolumeTask> submit(VolumeRequest request) throws IOException, InterruptedException {
        return client.post(VolumeRequest.TASKS, request, VolumeRequest.Plan.class).tasks();
    }

    /** Prints each phase, and returns the tasks as they have ended. */
    public List<VolumeTask> await(List<VolumeTask> tasks) throws IOException, InterruptedException {
        var states = new LinkedHashMap<String, VolumeTask>();
        var printed = new HashMap<String, String>();
        tasks.forEach(task -> states.put(task.id(), task));
        while (states.values().stream().anyMatch(VolumeTask::active)) {
            Map<String, VolumeTask> present =
                    Wait.upTo(Retry.LIMIT)
                            .retry(
                                    () ->
                                            client.get(
                                                    VolumeRequest.TASKS, VolumeRequest.Tasks.class),
                                    IOException.class::isInstance)
                            .items()
                            .stream()
                            .collect(Collectors.toMap(VolumeTask::id, task -> task));
            for (VolumeTask last : List.copyOf(states.values())) {
                VolumeTask task = last.active() ? present.get(last.id()) : last;
                if (task == null) {
                    throw new IOException(
                            "the cluster no longer has the task; see `trireme volume list`");
                }
                states.put(task.id(), task);
                String line = describe(task);
                if (!line.equals(printed.put(task.id(), line))) {
                    PrintWriter writer = task.active() ? progress : out;
                    writer.println(line);
                    writer.flush();
                }
            }
            if (states.values().stream().anyMatch(VolumeTask::active)) {
                Thread.sleep(POLL);
            }
        }
        return List.copyOf(states.values());
    }

    public static boolean anyFailed(List<VolumeTask> tasks) {
        return tasks.stream().anyMatch(task -> task.phase() == VolumeTask.Phase.FAILED);
    }

    private static String describe(VolumeTask task) {
        String claims =
                task.parts().stream()
                        .map(VolumeTask.Part::claimKey)
                        .collect(Collectors.joining(", "));
        String detail = "";
        if (!task.active() && !task.outcome().isEmpty()) {
            detail = ": " + task.outcome();
        } else if (task.phase() == VolumeTask.Phase.DONE && task.kind() != VolumeTask.Kind.BACKUP) {
            detail = "; it is on " + task.target();
        }
        return claims + ": " + task.phase().text() + detail;
    }
}
