package io.trireme.operations.restart;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ObjectKey;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The losses that an eviction causes, and that the operator must allow, as for kubectl drain. */
public enum DrainLoss {
    UNMANAGED_PODS(
            "--delete-unmanaged-pods",
            "these pods have no controller, so nothing would create them again"),
    EMPTY_DIR_DATA("--delete-emptydir-data", "these pods would lose the data of emptyDir volumes");

    private static final int PODS_SHOWN = 20;

    private final String flag;
    private final String effect;

    record Victim(DrainLoss loss, String pod) {}

    DrainLoss(String flag, String effect) {
        this.flag = flag;
        this.effect = effect;
    }

    /** Names the pods whose eviction would cause a loss that the operator has not accepted. */
    public static Optional<String> findObjection(
            Collection<DrainLoss> accepted, List<Pod> evicted) {
        return findObjection(victims(allBut(accepted), evicted));
    }

    static List<DrainLoss> allBut(Collection<DrainLoss> accepted) {
        return Stream.of(values()).filter(loss -> !accepted.contains(loss)).toList();
    }

    static String format(Collection<DrainLoss> losses) {
        return losses.stream().sorted().map(DrainLoss::name).collect(Collectors.joining(","));
    }

    static List<DrainLoss> parse(String text) {
        List<String> names = List.of(text.split(","));
        return Stream.of(values()).filter(loss -> names.contains(loss.name())).toList();
    }

    /** The pods whose eviction would cause one of the forbidden losses. */
    static List<Victim> victims(List<DrainLoss> forbidden, List<Pod> evicted) {
        return evicted.stream()
                .filter(pod -> pod.getMetadata().getDeletionTimestamp() == null)
                .flatMap(pod ->
                        forbidden.stream()
                                .filter(loss -> loss.affects(pod))
                                .map(loss -> new Victim(loss, ObjectKey.of(pod).toString())))
                .toList();
    }

    static Optional<String> findObjection(List<Victim> victims) {
        return Stream.of(values())
                .flatMap(loss -> loss.describe(victims).stream())
                .reduce((first, second) -> first + "; and " + second);
    }

    private Optional<String> describe(List<Victim> victims) {
        List<String> pods =
                victims.stream()
                        .filter(one -> one.loss() == this)
                        .map(Victim::pod)
                        .sorted()
                        .toList();
        if (pods.isEmpty()) {
            return Optional.empty();
        }
        int more = pods.size() - PODS_SHOWN;
        return Optional.of(
                "%s (pass %s to accept that): %s%s"
                        .formatted(
                                effect,
                                flag,
                                pods.stream().limit(PODS_SHOWN).collect(Collectors.joining(", ")),
                                more > 0 ? " and " + more + " more" : ""));
    }

    private boolean affects(Pod pod) {
        return switch (this) {
            case UNMANAGED_PODS ->
                    pod.getMetadata().getOwnerReferences().stream()
                            .noneMatch(owner -> Boolean.TRUE.equals(owner.getController()));
            case EMPTY_DIR_DATA ->
                    pod.getSpec().getVolumes().stream()
                            .anyMatch(volume -> volume.getEmptyDir() != null);
        };
    }
}
