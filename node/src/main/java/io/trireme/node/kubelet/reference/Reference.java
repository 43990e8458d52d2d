package io.trireme.node.kubelet.reference;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeProjection;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The name of a ConfigMap or Secret. */
public record Reference(Class<? extends HasMetadata> kind, String namespace, String name) {
    /** Returns what a pod names in its volumes, environment and image pull secrets. */
    public static Set<Reference> allOf(Pod pod) {
        var names = new Names(pod.getMetadata().getNamespace(), new LinkedHashSet<>());
        PodSpec spec = pod.getSpec();
        spec.getImagePullSecrets().forEach(secret -> names.add(Secret.class, secret.getName()));
        spec.getVolumes().forEach(names::addVolume);
        spec.getInitContainers().forEach(one -> names.addEnv(one.getEnvFrom(), one.getEnv()));
        spec.getContainers().forEach(one -> names.addEnv(one.getEnvFrom(), one.getEnv()));
        spec.getEphemeralContainers().forEach(one -> names.addEnv(one.getEnvFrom(), one.getEnv()));
        return names.found();
    }

    @Override
    public String toString() {
        return kind.getSimpleName() + " " + namespace + "/" + name;
    }

    private record Names(String namespace, Set<Reference> found) {
        void add(Class<? extends HasMetadata> kind, String name) {
            if (name != null && !name.isEmpty()) {
                found.add(new Reference(kind, namespace, name));
            }
        }

        void addVolume(Volume volume) {
            if (volume.getConfigMap() != null) {
                add(ConfigMap.class, volume.getConfigMap().getName());
            }
            if (volume.getSecret() != null) {
                add(Secret.class, volume.getSecret().getSecretName());
            }
            if (volume.getProjected() == null) {
                return;
            }
            for (VolumeProjection source : volume.getProjected().getSources()) {
                if (source.getConfigMap() != null) {
                    add(ConfigMap.class, source.getConfigMap().getName());
                }
                if (source.getSecret() != null) {
                    add(Secret.class, source.getSecret().getName());
                }
            }
        }

        void addEnv(List<EnvFromSource> envFrom, List<EnvVar> env) {
            for (EnvFromSource source : envFrom) {
                if (source.getConfigMapRef() != null) {
                    add(ConfigMap.class, source.getConfigMapRef().getName());
                }
                if (source.getSecretRef() != null) {
                    add(Secret.class, source.getSecretRef().getName());
                }
            }
            for (EnvVar variable : env) {
                EnvVarSource source = variable.getValueFrom();
                if (source != null && source.getConfigMapKeyRef() != null) {
                    add(ConfigMap.class, source.getConfigMapKeyRef().getName());
                }
                if (source != null && source.getSecretKeyRef() != null) {
                    add(Secret.class, source.getSecretKeyRef().getName());
                }
            }
        }
    }
}
