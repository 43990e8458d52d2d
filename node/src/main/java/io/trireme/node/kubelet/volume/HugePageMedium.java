package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.api.pod.PodResources;
import io.trireme.api.text.GoText;
import io.trireme.node.kubelet.pod.HugePages;

import java.util.List;

/** The emptyDir media {@code HugePages} and {@code HugePages-SIZE}. */
final class HugePageMedium {
    private static final String NAME = "HugePages";

    private HugePageMedium() {}

    static boolean matches(String medium) {
        return medium.equals(NAME) || medium.startsWith(NAME + "-");
    }

    /** The page size, which must be one that the pod requests. */
    static long pageBytes(Pod pod, String medium) {
        List<String> sizes =
                HugePages.in(PodResources.limits(pod)).resources().stream()
                        .map(resource -> resource.substring(HugePages.PREFIX.length()))
                        .filter(size -> medium.equals(NAME) || medium.equals(NAME + "-" + size))
                        .toList();
        if (sizes.size() != 1) {
            throw new VolumeException(
                    "medium %s matches %d of the pod's huge page sizes, and must match one"
                            .formatted(GoText.quoted(medium), sizes.size()));
        }
        return new Quantity(sizes.getFirst()).getNumericalAmount().longValue();
    }
}
