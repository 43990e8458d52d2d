package io.trireme.node.kubelet.volume;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeDevice;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.trireme.api.text.GoText;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.env.ContainerConfigException;
import io.trireme.node.kubelet.env.VariableExpansion;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/** Translates a container's {@code volumeMounts} into the runtime's mounts. */
final class ContainerMounts {
    private ContainerMounts() {}

    static List<Cri.Mount> of(
            PodDirectory directory,
            Function<String, Optional<Path>> storagePaths,
            Pod pod,
            Container container,
            Map<String, String> env) {
        var mounts = new ArrayList<Cri.Mount>();
        for (int index = 0; index < container.getVolumeMounts().size(); index++) {
            VolumeMount mount = container.getVolumeMounts().get(index);
            Volume volume = requireVolume(pod, container, mount.getName());
            VolumeKind kind = VolumeKind.of(volume);
            if (kind == VolumeKind.IMAGE) {
                continue;
            }
            String hostPath =
                    switch (kind) {
                        case HOST_PATH -> HostPaths.absolute(volume.getHostPath());
                        case STORAGE -> requirePath(storagePaths, container, volume.getName());
                        default -> directory.path(PodDirectory.volumes(kind), volume.getName());
                    };
            boolean relabel = needsRelabel(directory, kind, hostPath);
            String subPath = subPath(mount, env);
            if (!subPath.isEmpty()) {
                hostPath = bindSubPath(directory, container, index, hostPath, subPath);
            } else if (kind.isProjection()) {
                createNestedMountPoints(container, mount, hostPath);
            }
            mounts.add(
                    toCri(mount, hostPath, kind.isProjection() || PodStorage.isReadOnly(volume))
                            .setSelinuxRelabel(relabel)
                            .build());
        }
        return mounts;
    }

    /** A projection is mounted read-only, so the runtime cannot create mount points in it. */
    private static void createNestedMountPoints(
            Container container, VolumeMount outer, String volumePath) {
        for (List<FileName> path : NestedMounts.below(container, outer)) {
            try (var volume = Descriptor.openTrusted(FileName.of(volumePath))) {
                createDirectories(volume, path);
            } catch (IOException e) {
                throw new ContainerConfigException(
                        "cannot create the mount point %s in volume \"%s\": %s"
                                .formatted(FileName.join(path), outer.getName(), e.getMessage()),
                        e);
            }
        }
    }

    /** Stops at the link of a key, which is the mount point for a file. */
    private static void createDirectories(Descriptor parent, List<FileName> path)
            throws SystemCallException {
        if (path.isEmpty()
                || parent.findStatus(path.getFirst())
                        .filter(status -> status.type() != FileStatus.Type.DIRECTORY)
                        .isPresent()) {
            return;
        }
        try (var directory = parent.ensureDirectory(path.getFirst(), 0755)) {
            createDirectories(directory, path.subList(1, path.size()));
        }
    }

    /**
     * A host path keeps its SELinux labels, also as a PersistentVolume: the host depends on them.
     */
    private static boolean needsRelabel(PodDirectory directory, VolumeKind kind, String path) {
        if (kind != VolumeKind.STORAGE) {
            return kind != VolumeKind.HOST_PATH;
        }
        try {
            return Path.of(path).startsWith(directory.podsDirectory())
                    && MountTable.canRelabel(Path.of(path));
        } catch (IOException e) {
            throw new ContainerConfigException("cannot read the mount of " + path + ": " + e, e);
        }
    }

    static List<Cri.Device> devices(
            Function<String, Optional<Path>> storagePaths, Pod pod, Container container) {
        var devices = new ArrayList<Cri.Device>();
        for (VolumeDevice device : container.getVolumeDevices()) {
            Volume volume = requireVolume(pod, container, device.getName());
            if (!device.getDevicePath().startsWith("/")) {
                throw new ContainerConfigException(
                        "error DevicePath `"
                                + device.getDevicePath()
                                + "` must be an absolute path");
            }
            devices.add(
                    Cri.Device.newBuilder()
                            .setContainerPath(device.getDevicePath())
                            .setHostPath(requirePath(storagePaths, container, volume.getName()))
                            .setPermissions(PodStorage.isReadOnly(volume) ? "r" : "mrw")
                            .build());
        }
        return devices;
    }

    private static String requirePath(
            Function<String, Optional<Path>> storagePaths, Container container, String volume) {
        return storagePaths.apply(volume).orElseThrow(() -> notFound(container, volume)).toString();
    }

    private static ContainerConfigException notFound(Container container, String volume) {
        return new ContainerConfigException(
                "cannot find volume \"%s\" to mount into container \"%s\""
                        .formatted(volume, container.getName()));
    }

    private static Volume requireVolume(Pod pod, Container container, String name) {
        return pod.getSpec().getVolumes().stream()
                .filter(volume -> volume.getName().equals(name))
                .filter(volume -> VolumeKind.of(volume) != VolumeKind.UNSUPPORTED)
                .findFirst()
                .orElseThrow(() -> notFound(container, name));
    }

    /** Returns the expanded and checked subPath; empty if the whole volume is mounted. */
    static String subPath(VolumeMount mount, Map<String, String> env) {
        String expression = requireNonNullElse(mount.getSubPathExpr(), "");
        String subPath =
                expression.isEmpty()
                        ? requireNonNullElse(mount.getSubPath(), "")
                        : expand(expression, env);
        if (subPath.startsWith("/")) {
            throw new ContainerConfigException(
                    "error SubPath `" + subPath + "` must not be an absolute path");
        }
        if (FileName.of(subPath).components().contains(FileName.PARENT)) {
            throw new ContainerConfigException(
                    "unable to provision SubPath `" + subPath + "`: must not contain '..'");
        }
        return subPath;
    }

    private static String expand(String expression, Map<String, String> env) {
        var missing = new TreeSet<String>();
        String expanded =
                VariableExpansion.expandWith(
                        expression,
                        name -> {
                            if (env.getOrDefault(name, "").isEmpty()) {
                                missing.add(name);
                            }
                            return Optional.ofNullable(env.get(name));
                        });
        if (!missing.isEmpty()) {
            throw new ContainerConfigException("missing value for " + String.join(", ", missing));
        }
        return expanded;
    }

    private static String bindSubPath(
            PodDirectory directory,
            Container container,
            int index,
            String volumePath,
            String subPath) {
        String volume = container.getVolumeMounts().get(index).getName();
        List<String> mountPoints = PodDirectory.subPaths(volume, container.getName());
        String name = Integer.toString(index);
        try (var parent = directory.open(mountPoints)) {
            Blocking.run(() -> SubPath.bind(volumePath, subPath, parent, FileName.of(name)));
            return directory.path(mountPoints, name);
        } catch (IOException e) {
            throw new ContainerConfigException(
                    "failed to prepare subPath for volumeMount \"%s\" of container \"%s\": %s"
                            .formatted(volume, container.getName(), e.getMessage()),
                    e);
        }
    }

    private static Cri.Mount.Builder toCri(
            VolumeMount mount, String hostPath, boolean alwaysReadOnly) {
        boolean readOnly = requireNonNullElse(mount.getReadOnly(), false);
        // The caller has turned IfPossible into Enabled if the runtime supports it.
        boolean recursive = "Enabled".equals(mount.getRecursiveReadOnly());
        String mountPath = mount.getMountPath();
        return Cri.Mount.newBuilder()
                .setContainerPath(mountPath.startsWith("/") ? mountPath : "/" + mountPath)
                .setHostPath(hostPath)
                .setReadonly(readOnly || alwaysReadOnly)
                .setRecursiveReadOnly(readOnly && recursive)
                .setPropagation(
                        propagation(requireNonNullElse(mount.getMountPropagation(), "None")));
    }

    private static Cri.MountPropagation propagation(String mode) {
        return switch (mode) {
            case "None" -> Cri.MountPropagation.PROPAGATION_PRIVATE;
            case "HostToContainer" -> Cri.MountPropagation.PROPAGATION_HOST_TO_CONTAINER;
            case "Bidirectional" -> Cri.MountPropagation.PROPAGATION_BIDIRECTIONAL;
            default ->
                    throw new ContainerConfigException(
                            "invalid MountPropagation mode: " + GoText.quoted(mode));
        };
    }
}
