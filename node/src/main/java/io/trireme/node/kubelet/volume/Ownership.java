package io.trireme.node.kubelet.volume;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;

import java.util.List;
import java.util.stream.Stream;

/**
 * The owners that a pod's security context gives its volumes.
 *
 * @param user the user that all containers run as, or {@link Descriptor#UNCHANGED}
 * @param group the pod's fsGroup, or {@link Descriptor#UNCHANGED}
 */
record Ownership(int user, int group) {
    static Ownership of(Pod pod) {
        PodSpec spec = pod.getSpec();
        var shared = requireNonNullElse(spec.getSecurityContext(), new PodSecurityContext());
        int podUser = id(shared.getRunAsUser(), Descriptor.UNCHANGED);
        // Ephemeral containers are left out: adding one must not take a token from the others.
        List<Integer> users =
                Stream.concat(spec.getInitContainers().stream(), spec.getContainers().stream())
                        .map(Container::getSecurityContext)
                        .map(own -> own == null ? podUser : id(own.getRunAsUser(), podUser))
                        .distinct()
                        .toList();
        return new Ownership(
                users.size() == 1 ? users.getFirst() : Descriptor.UNCHANGED,
                id(shared.getFsGroup(), Descriptor.UNCHANGED));
    }

    private static int id(Long id, int otherwise) {
        return id == null ? otherwise : id.intValue();
    }

    boolean hasGroup() {
        return group != Descriptor.UNCHANGED;
    }

    /** With an fsGroup, owner and group can read every projected file. */
    int fileMode(int mode) {
        return hasGroup() ? mode | 0440 : mode;
    }

    /** With an fsGroup, directories are setgid, so that new files inherit the group. */
    int directoryMode(int mode) {
        return hasGroup() ? mode | 02000 : mode;
    }

    /** A token is private as soon as it is known who has to read it. */
    int tokenMode(int defaultMode) {
        return hasGroup() || user != Descriptor.UNCHANGED ? 0600 : defaultMode;
    }

    void applyToDirectory(Descriptor directory, int mode) throws SystemCallException {
        directory.setOwner(FileName.EMPTY, Descriptor.UNCHANGED, group);
        directory.setMode(directoryMode(mode));
    }
}
