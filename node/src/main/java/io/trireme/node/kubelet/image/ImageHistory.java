package io.trireme.node.kubelet.image;

import io.trireme.node.cri.v1.Cri;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The times at which images appeared and were last used, on a monotonic clock. Pure. */
final class ImageHistory {
    private record Times(Duration detected, Duration used) {}

    private final ImageGcConfig config;
    private Map<String, Times> byId = Map.of();
    private List<Cri.Image> unused = List.of();
    private Duration now = Duration.ZERO;
    private boolean first = true;

    ImageHistory(ImageGcConfig config) {
        this.config = config;
    }

    /** The images that are there at the first call are of unknown age, and count as old enough. */
    void observe(List<Cri.Image> images, Set<String> idsInUse, Duration time) {
        var next = new HashMap<String, Times>();
        for (var image : images) {
            Times known =
                    byId.getOrDefault(
                            image.getId(),
                            new Times(first ? time.minus(config.minimumAge()) : time, time));
            next.put(
                    image.getId(),
                    idsInUse.contains(image.getId()) ? new Times(known.detected(), time) : known);
        }
        byId = next;
        unused =
                images.stream()
                        .filter(image -> !image.getPinned() && !idsInUse.contains(image.getId()))
                        .toList();
        now = time;
        first = false;
    }

    /** The images that may be removed, the least recently used first. */
    List<Cri.Image> removable() {
        return unused.stream()
                .filter(image ->
                        now.minus(times(image).detected()).compareTo(config.minimumAge()) >= 0)
                .sorted(
                        Comparator.comparing((Cri.Image image) -> times(image).used())
                                .thenComparing(image -> times(image).detected()))
                .toList();
    }

    boolean isExpired(Cri.Image image) {
        return config.maximumAge().isPositive()
                && now.minus(times(image).used()).compareTo(config.maximumAge()) > 0;
    }

    private Times times(Cri.Image image) {
        return byId.get(image.getId());
    }
}
