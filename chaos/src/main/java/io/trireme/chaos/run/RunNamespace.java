package io.trireme.chaos.run;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.trireme.chaos.scenario.Waiting;
import io.trireme.chaos.targets.Cleanup;
import io.trireme.chaos.targets.ClusterApi;
import io.trireme.chaos.targets.NotRunException;
import io.trireme.chaos.targets.Target;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.DeleteOptions;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** The namespace of a run. Its name does not come from the seed, so it is never an existing one. */
final class RunNamespace {
    private static final Duration DELETE_TIMEOUT = Duration.ofMinutes(2);

    private RunNamespace() {}

    /** Creates the namespace and returns its name. The cleanup deletes it. */
    static String create(Target target, ClusterApi cluster, Cleanup cleanup)
            throws InterruptedException {
        String name = "trireme-chaos-" + UUID.randomUUID().toString().substring(24);
        if (!target.disposable()) {
            cleanup.add("delete the namespace " + name, () -> delete(target, cluster, name));
        }
        cluster.of(target.servers().getFirst())
                .resource(Namespace.class)
                .create(
                        new NamespaceBuilder()
                                .withNewMetadata()
                                .withName(name)
                                .withLabels(Map.of("app.kubernetes.io/managed-by", "trireme-chaos"))
                                .endMetadata()
                                .build());
        return name;
    }

    private static void delete(Target target, ClusterApi cluster, String name)
            throws InterruptedException {
        Optional<String> problem =
                Waiting.until(DELETE_TIMEOUT, () -> tryDelete(target, cluster, name));
        if (problem.isPresent()) {
            throw new NotRunException(problem.get());
        }
    }

    /** Uses the first server that responds, since one may not have been repaired. */
    private static Optional<String> tryDelete(Target target, ClusterApi cluster, String name)
            throws InterruptedException {
        String problem = "";
        for (String server : target.servers()) {
            var namespaces = cluster.of(server).resource(Namespace.class);
            try {
                Optional<Namespace> found = namespaces.find("", name);
                if (found.isPresent() && found.get().getMetadata().getDeletionTimestamp() == null) {
                    namespaces.delete("", name, DeleteOptions.DEFAULT);
                }
                return found.map(_ -> "it is still terminating");
            } catch (ApiUnreachableException e) {
                problem = e.getMessage();
            } catch (ApiClientException e) {
                if (e.isForbidden()) {
                    throw e;
                }
                problem = e.getMessage();
            }
        }
        return Optional.of(problem);
    }
}
