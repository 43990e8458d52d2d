package io.trireme.controllers.job;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.trireme.api.pod.Timestamps;
import io.trireme.client.json.ObjectCodec;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Jobs and pods in the short forms that tables of cases use. */
final class JobCases {
    static final Instant NOW = Instant.parse("2026-01-01T00:10:00Z");

    /**
     * {@code [index=]state[/exit code][@seconds since its end or deletion][flags]}, with the flags
     * {@code ~} being deleted, {@code *} without finalizer, {@code !} DisruptionTarget, {@code +n}
     * after n failures of its index.
     */
    private static final Pattern POD =
            Pattern.compile(
                    "(?:(?<index>\\d+)=)?(?<state>new|run|ok|fail)(?:/(?<code>\\d+))?(?:@(?<age>\\d+))?"
                            + "(?<flags>[~*!]*)(?:\\+(?<failures>\\d+))?");

    private JobCases() {}

    /**
     * @param spec JSON with single quotes, without the outer braces
     * @param status like {@code spec}
     */
    static Job job(String spec, String status) {
        String json =
                """
                {'apiVersion':'batch/v1','kind':'Job',
                 'metadata':{'name':'job','namespace':'shop','uid':'uid-job','generation':1},
                 'spec':{'selector':{'matchLabels':{'job':'uid-job'}},
                         'template':{'metadata':{'labels':{'job':'uid-job'}},
                                     'spec':{'restartPolicy':'Never',
                                             'containers':[{'name':'c','image':'img'}]}},
                         'backoffLimit':6,%s},
                 'status':{%s}}
                """
                        .formatted(
                                spec == null ? "'parallelism':1" : spec,
                                status == null ? "" : status);
        return ObjectCodec.read(
                json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), Job.class);
    }

    /** Pods {@code a}, {@code b}, … from words. */
    static List<Pod> pods(String words) {
        List<Pod> pods = new ArrayList<>();
        if (words != null) {
            for (String word : words.split(" ", -1)) {
                pods.add(pod((char) ('a' + pods.size()) + "", word));
            }
        }
        return pods;
    }

    private static Pod pod(String name, String word) {
        Matcher matcher = POD.matcher(word);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(word);
        }
        String state = matcher.group("state");
        String flags = matcher.group("flags");
        boolean ended = state.equals("ok") || state.equals("fail");
        String age = matcher.group("age");
        long seconds = age == null ? (ended ? 3600 : 0) : Long.parseLong(age);
        Instant end = NOW.minusSeconds(seconds);
        String code = matcher.group("code");
        int exitCode = code == null ? (state.equals("fail") ? 1 : 0) : Integer.parseInt(code);
        var builder =
                new PodBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .withNamespace("shop")
                        .withUid("uid-" + name)
                        .withCreationTimestamp("2025-12-31T00:00:00Z")
                        .withDeletionTimestamp(flags.contains("~") ? Timestamps.format(end) : null)
                        .endMetadata()
                        .withNewSpec()
                        .withNodeName(state.equals("new") ? null : "n1")
                        .endSpec()
                        .withNewStatus()
                        .withPhase(phase(state))
                        .endStatus();
        if (!flags.contains("*")) {
            builder.editMetadata().withFinalizers(JobPods.TRACKING).endMetadata();
        }
        if (matcher.group("index") != null) {
            builder.editMetadata()
                    .addToAnnotations(
                            "batch.kubernetes.io/job-completion-index", matcher.group("index"))
                    .endMetadata();
        }
        if (matcher.group("failures") != null) {
            builder.editMetadata()
                    .addToAnnotations(
                            "batch.kubernetes.io/job-index-failure-count",
                            matcher.group("failures"))
                    .endMetadata();
        }
        if (flags.contains("!")) {
            builder.editStatus()
                    .addNewCondition()
                    .withType("DisruptionTarget")
                    .withStatus("True")
                    .endCondition()
                    .endStatus();
        }
        if (ended) {
            builder.editStatus()
                    .addNewContainerStatus()
                    .withName("c")
                    .withNewState()
                    .withNewTerminated()
                    .withExitCode(exitCode)
                    .withFinishedAt(Timestamps.format(end))
                    .endTerminated()
                    .endState()
                    .endContainerStatus()
                    .endStatus();
        } else if (state.equals("run")) {
            builder.editStatus()
                    .addNewCondition()
                    .withType("Ready")
                    .withStatus("True")
                    .endCondition()
                    .addNewContainerStatus()
                    .withName("c")
                    .withRestartCount(code == null ? 0 : Integer.parseInt(code))
                    .endContainerStatus()
                    .endStatus();
        }
        return builder.build();
    }

    private static String phase(String state) {
        return switch (state) {
            case "new" -> "Pending";
            case "run" -> "Running";
            case "ok" -> "Succeeded";
            default -> "Failed";
        };
    }
}
