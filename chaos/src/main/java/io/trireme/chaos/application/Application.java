package io.trireme.chaos.application;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.trireme.api.codec.YamlTrees;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ListOptions;
import io.trireme.client.json.ObjectCodec;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The web servers, their Service and their client. */
public final class Application {
    private final Supplier<ApiClient> api;
    private final String namespace;
    private final String image;

    /** An earlier scenario's client may still be terminating. */
    private final String clientName = "client-" + Long.toHexString(System.nanoTime());

    /** This process's clock minus the client's, too large by the delay of the quickest read. */
    private OptionalLong clockOffset = OptionalLong.empty();

    /**
     * @param image one with busybox's sh, httpd, wget and timeout
     */
    public Application(Supplier<ApiClient> api, String namespace, String image) {
        this.api = api;
        this.namespace = namespace;
        this.image = image;
    }

    /** Creates the Service, and as many web servers as nodes, spread over those nodes. */
    public void createServers(List<String> nodes) throws IOException, InterruptedException {
        create(nodes, manifest("web.yaml", Deployment.class));
    }

    /** As {@link #createServers}, but the scheduler may put all on one node, as by default. */
    public void createLooseServers(List<String> nodes) throws IOException, InterruptedException {
        Deployment web = manifest("web.yaml", Deployment.class);
        var spread =
                web.getSpec().getTemplate().getSpec().getTopologySpreadConstraints().getFirst();
        spread.setWhenUnsatisfiable("ScheduleAnyway");
        create(nodes, web);
    }

    private void create(List<String> nodes, Deployment web)
            throws IOException, InterruptedException {
        web.getSpec().setReplicas(nodes.size());
        PodSpec pod = web.getSpec().getTemplate().getSpec();
        setProgram(pod, "web.sh");
        pod.getAffinity()
                .getNodeAffinity()
                .getRequiredDuringSchedulingIgnoredDuringExecution()
                .setNodeSelectorTerms(nodes.stream().map(Application::nodeNamed).toList());
        api.get().resource(Deployment.class).create(web);
        api.get().resource(Service.class).create(manifest("service.yaml", Service.class));
    }

    public void createClient(String node) throws IOException, InterruptedException {
        createClient(node, "web");
    }

    /** Creates a client of the Service {@code kubernetes} instead. */
    public void createApiClient(String node) throws IOException, InterruptedException {
        createClient(node, "api");
    }

    private void createClient(String node, String target) throws IOException, InterruptedException {
        Pod client = manifest("client.yaml", Pod.class);
        setProgram(client.getSpec(), "client.sh");
        client.getSpec().getContainers().getFirst().setArgs(List.of("client", target));
        client.getSpec().setNodeName(node);
        client.getMetadata().setName(clientName);
        api.get().resource(Pod.class).create(client);
    }

    /** The web servers that are ready and not being deleted: the node of each pod. */
    public SortedMap<String, String> readyServers() throws InterruptedException {
        var nodes = new TreeMap<String, String>();
        for (Pod pod :
                api.get()
                        .resource(Pod.class)
                        .list(namespace, ListOptions.labels("app=web"))
                        .items()) {
            boolean ready =
                    pod.getStatus().getConditions().stream()
                            .anyMatch(is ->
                                    is.getType().equals("Ready") && is.getStatus().equals("True"));
            if (ready && !pod.isMarkedForDeletion()) {
                nodes.put(pod.getMetadata().getName(), pod.getSpec().getNodeName());
            }
        }
        return nodes;
    }

    /** Why a container has not started, such as an image that cannot be pulled. */
    public Optional<String> findWaitingReason() throws InterruptedException {
        return api.get().resource(Pod.class).list(namespace, ListOptions.ALL).items().stream()
                .flatMap(pod -> pod.getStatus().getContainerStatuses().stream())
                .flatMap(container -> Stream.ofNullable(container.getState().getWaiting()))
                .map(waiting ->
                        waiting.getReason()
                                + (waiting.getMessage() == null ? "" : ": " + waiting.getMessage()))
                .findFirst();
    }

    /**
     * The client's requests so far, with times of {@link System#nanoTime}.
     *
     * @throws ApiUnreachableException if the log is not available
     */
    public ClientLog readLog() throws InterruptedException {
        String text = readLog(clientName);
        long now = System.nanoTime();
        for (ClientLog.Request request : ClientLog.parse(text, 0).requests()) {
            clockOffset =
                    OptionalLong.of(
                            Math.min(now - request.endNanos(), clockOffset.orElse(Long.MAX_VALUE)));
        }
        return ClientLog.parse(text, clockOffset.orElse(0));
    }

    String readLog(String pod) throws InterruptedException {
        ApiResponse response =
                api.get()
                        .call(
                                ApiCall.get(
                                        "/api/v1/namespaces/"
                                                + namespace
                                                + "/pods/"
                                                + pod
                                                + "/log"));
        String text = new String(response.body(), UTF_8);
        if (!response.success()) {
            throw ApiUnreachableException.withoutEffect(
                    "cannot read the " + pod + "'s log: " + text.strip(), null);
        }
        return text;
    }

    /** Deletes whatever was created. */
    public void delete() throws InterruptedException {
        delete(Pod.class, clientName);
        delete(Deployment.class, "web");
        delete(Service.class, "web");
    }

    void delete(Class<? extends HasMetadata> type, String name) throws InterruptedException {
        try {
            api.get().resource(type).delete(namespace, name, DeleteOptions.DEFAULT);
        } catch (ApiClientException e) {
            if (!e.isNotFound()) {
                throw e;
            }
        }
    }

    static NodeSelectorTerm nodeNamed(String node) {
        return new NodeSelectorTerm(
                List.of(),
                List.of(new NodeSelectorRequirement("metadata.name", "In", List.of(node))));
    }

    void setProgram(PodSpec pod, String script) throws IOException {
        pod.getContainers().getFirst().setImage(image);
        pod.getContainers()
                .getFirst()
                .setCommand(List.of("sh", "-c", new String(resource(script), UTF_8)));
    }

    <T extends HasMetadata> T manifest(String file, Class<T> type) throws IOException {
        T object = ObjectCodec.fromTree(YamlTrees.parse(resource(file)).value(), type);
        object.getMetadata().setNamespace(namespace);
        return object;
    }

    private static byte[] resource(String file) throws IOException {
        try (InputStream in = Application.class.getResourceAsStream(file)) {
            return in.readAllBytes();
        }
    }
}
