package io.trireme.server.scheduling;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

import io.trireme.operations.status.QuorumLoss;

import java.util.ArrayList;
import java.util.List;

/**
 * The effects of a node's loss. The components are the fields of the JSON document.
 *
 * @param down whether the node is not ready, so that the effects have begun
 * @param survives whether the quorum holds, every Service keeps an endpoint, and every workload
 *     keeps or regains a pod
 * @param services those that have an endpoint on the node, and no ready one elsewhere
 * @param pods the node's pods, those that need attention first
 * @param volumes those whose data no other node can reach
 */
public record NodeLoss(
        String name,
        @JsonSetter(nulls = Nulls.AS_EMPTY) boolean down,
        boolean survives,
        QuorumLoss quorum,
        List<LostService> services,
        List<LostPod> pods,
        List<LostVolume> volumes) {

    /**
     * @param endpoints the number on the node; of a ready node, only the ready ones
     */
    public record LostService(String namespace, String name, int endpoints) {}

    /**
     * @param outcome unschedulable, stays, unknown, moves or ends
     * @param nodeName the node of its replacement; empty unless it moves
     * @param stopsWorkload whether it does not return, and its controller has no ready pod
     *     elsewhere
     */
    public record LostPod(
            String namespace,
            String name,
            String outcome,
            String nodeName,
            String reason,
            boolean stopsWorkload) {}

    /**
     * @param claim {@code NAMESPACE/NAME}
     */
    public record LostVolume(String name, String claim, String reason) {}

    static NodeLoss of(
            String name,
            boolean down,
            QuorumLoss quorum,
            List<LostService> services,
            List<LostPod> pods,
            List<LostVolume> volumes) {
        boolean survives =
                quorum.survives()
                        && services.isEmpty()
                        && pods.stream().noneMatch(LostPod::stopsWorkload);
        return new NodeLoss(name, down, survives, quorum, services, pods, volumes);
    }

    /** The result in a sentence or two, which the command and the console both show. */
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public String summary() {
        if (down) {
            return "%s is not ready. Its loss %s."
                    .formatted(name, survives ? "interrupts no Service" : harm("s"));
        }
        return survives
                ? "The cluster and its workloads survive the loss of %s.".formatted(name)
                : "The loss of %s would %s.".formatted(name, harm());
    }

    /** The harm in numbers. It names no object, since those who read the status may see none. */
    String harm() {
        return harm("");
    }

    private String harm(String verbEnding) {
        var parts = new ArrayList<String>();
        if (!quorum.survives()) {
            parts.add("end" + verbEnding + " the quorum");
        }
        if (!services.isEmpty()) {
            parts.add("interrupt" + verbEnding + " " + count(services.size(), "Service"));
        }
        long stopped = pods.stream().filter(LostPod::stopsWorkload).count();
        if (stopped > 0) {
            parts.add(
                    "stop%s %s with no replica or replacement"
                            .formatted(verbEnding, count(stopped, "pod")));
        }
        return String.join(" and ", parts);
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
