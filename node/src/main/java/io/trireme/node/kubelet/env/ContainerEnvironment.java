package io.trireme.node.kubelet.env;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.google.common.base.Utf8;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.trireme.api.pod.PodOrigin;
import io.trireme.api.text.GoText;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.Informer;
import io.trireme.node.AgentWatch;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.reference.ReferencedObjects;

import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Builds a container's environment from Services, {@code envFrom} and {@code env}. */
public final class ContainerEnvironment {
    private static final ObjectKey API_SERVICE = new ObjectKey("default", "kubernetes");
    private static final Duration SERVICES_WAIT = Duration.ofSeconds(2);

    private final Informer<Service> services;
    private final ReferencedObjects objects;
    private final DownwardApi downwardApi;
    private final EventRecorder events;

    public ContainerEnvironment(
            NodeContext context, ReferencedObjects objects, Map<String, Quantity> nodeAllocatable) {
        this.services = context.informer(AgentWatch.SERVICES);
        this.objects = objects;
        this.events = context.events();
        this.downwardApi = new DownwardApi(nodeAllocatable);
    }

    /**
     * Returns the variables. {@code env} overrides {@code envFrom}, which overrides the Service
     * variables; a value can refer to all that is defined before it.
     *
     * @param pod its status holds the pod's and the host's addresses
     * @throws ContainerConfigException if a source is missing, unreadable or not supported
     */
    public Map<String, String> resolve(Pod pod, Container container, EnvFile.Source files)
            throws InterruptedException {
        var variables = new Variables();
        serviceVariables(pod).forEach(variables::put);
        try {
            for (EnvFromSource source : container.getEnvFrom()) {
                String prefix = requireNonNullElse(source.getPrefix(), "");
                entries(pod, source).forEach((key, value) -> variables.put(prefix + key, value));
            }
            for (EnvVar variable : container.getEnv()) {
                String text = requireNonNullElse(variable.getValue(), "");
                Optional<String> value =
                        text.isEmpty() && variable.getValueFrom() != null
                                ? valueFrom(pod, container, variable, files)
                                : Optional.of(VariableExpansion.expand(text, variables.byName));
                value.ifPresent(found -> variables.put(variable.getName(), found));
            }
        } catch (ApiClientException | ApiUnreachableException e) {
            throw new ContainerConfigException(e.getMessage(), e);
        }
        variables.byName.forEach(ContainerEnvironment::requireNoNul);
        return variables.byName;
    }

    /** runc rejects such a value too, but some versions quote it in the error. */
    private static void requireNoNul(String name, String value) {
        if (value.indexOf(0) >= 0) {
            throw new ContainerConfigException(
                    "environment variable " + GoText.quoted(name) + " contains a NUL byte");
        }
    }

    /** An environment that fails as soon as it is too large for a process. */
    private static final class Variables {
        final Map<String, String> byName = new LinkedHashMap<>();
        private long characters;

        void put(String name, String value) {
            String replaced = byName.put(name, value);
            characters += value.length() + (replaced == null ? name.length() : -replaced.length());
            VariableExpansion.requireFits(characters);
        }
    }

    private Map<String, String> serviceVariables(Pod pod) throws InterruptedException {
        // A static pod must start without an API server.
        if (!services.hasSynced()
                && !services.awaitRevision("0", SERVICES_WAIT)
                && !PodOrigin.isStatic(pod)) {
            throw new ContainerConfigException(
                    "services have not yet been read at least once, cannot construct envvars");
        }
        var variables = new LinkedHashMap<String, String>();
        services.find(API_SERVICE).map(ServiceVariables::of).ifPresent(variables::putAll);
        if (requireNonNullElse(pod.getSpec().getEnableServiceLinks(), true)) {
            for (Service service : services.listNamespace(pod.getMetadata().getNamespace())) {
                variables.putAll(ServiceVariables.of(service));
            }
        }
        return variables;
    }

    private Map<String, String> entries(Pod pod, EnvFromSource source) throws InterruptedException {
        if (source.getConfigMapRef() != null) {
            var from = source.getConfigMapRef();
            return configMap(pod.getMetadata().getNamespace(), from.getName(), from.getOptional());
        }
        if (source.getSecretRef() != null) {
            var from = source.getSecretRef();
            return secret(pod, from.getName(), from.getOptional(), _ -> true);
        }
        throw new ContainerConfigException("envFrom has a source that is not supported yet");
    }

    /** Returns empty for an optional key that does not exist. */
    private Optional<String> valueFrom(
            Pod pod, Container container, EnvVar variable, EnvFile.Source files)
            throws InterruptedException {
        String namespace = pod.getMetadata().getNamespace();
        EnvVarSource source = variable.getValueFrom();
        if (source.getFieldRef() != null) {
            return Optional.of(DownwardApi.field(pod, source.getFieldRef().getFieldPath()));
        }
        if (source.getResourceFieldRef() != null) {
            var selector = source.getResourceFieldRef();
            return Optional.of(
                    requireNonNullElse(selector.getContainerName(), "").isEmpty()
                            ? downwardApi.resource(pod, container, selector)
                            : downwardApi.resource(pod, selector));
        }
        if (source.getConfigMapKeyRef() != null) {
            var from = source.getConfigMapKeyRef();
            var data = configMap(namespace, from.getName(), from.getOptional());
            String object = "ConfigMap " + namespace + "/" + from.getName();
            return key(data, from.getKey(), from.getOptional(), object);
        }
        if (source.getSecretKeyRef() != null) {
            var from = source.getSecretKeyRef();
            var data = secret(pod, from.getName(), from.getOptional(), from.getKey()::equals);
            String object = "Secret " + namespace + "/" + from.getName();
            return key(data, from.getKey(), from.getOptional(), object);
        }
        if (source.getFileKeyRef() != null) {
            return EnvFile.findValue(pod, source.getFileKeyRef(), files);
        }
        throw new ContainerConfigException(
                "environment variable "
                        + GoText.quoted(variable.getName())
                        + ": its source is not supported yet");
    }

    private static Optional<String> key(
            Map<String, String> data, String key, Boolean optional, String object) {
        if (!data.containsKey(key) && !requireNonNullElse(optional, false)) {
            throw new ContainerConfigException("couldn't find key " + key + " in " + object);
        }
        return Optional.ofNullable(data.get(key));
    }

    private Map<String, String> configMap(String namespace, String name, Boolean optional)
            throws InterruptedException {
        return objects.findConfigMap(namespace, name)
                .map(ConfigMap::getData)
                .orElseGet(() -> missing("configmap", name, optional));
    }

    private Map<String, String> secret(
            Pod pod, String name, Boolean optional, Predicate<String> keys)
            throws InterruptedException {
        var data =
                new TreeMap<>(
                        objects.findSecret(pod.getMetadata().getNamespace(), name)
                                .map(Secret::getData)
                                .orElseGet(() -> missing("secret", name, optional)));
        data.keySet().removeIf(keys.negate());
        data.replaceAll((key, value) -> decode(pod, name, key, requireNonNullElse(value, "")));
        return data;
    }

    /** Only UTF-8 reaches a process: the runtime passes the environment to runc as JSON. */
    private String decode(Pod pod, String secret, String key, String base64) {
        byte[] bytes = Base64.getDecoder().decode(base64);
        if (!Utf8.isWellFormed(bytes)) {
            events.warning(
                    pod,
                    "InvalidEnvironmentVariableValue",
                    "Key %s of Secret %s is not valid UTF-8, so its variable has U+FFFD in place of the invalid bytes. Mount the Secret as a volume instead."
                            .formatted(key, secret));
        }
        return new String(bytes, UTF_8);
    }

    private static Map<String, String> missing(String resource, String name, Boolean optional) {
        if (!requireNonNullElse(optional, false)) {
            throw new ContainerConfigException(resource + " \"" + name + "\" not found");
        }
        return Map.of();
    }
}
