package io.trireme.node.kubelet.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.json.StatusReader;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URLEncoder;
import java.util.List;

/**
 * The control plane's decision that a pod may get an image from other nodes. The node that fetches
 * and the node that sends each ask for it.
 *
 * @param node the pod's node
 * @param digest of the image's top manifest or index, or of its configuration
 * @param peers the nodes to ask, in this order
 */
public record ImageSources(String node, String digest, List<Peer> peers) {
    public static final String PATH = "/trireme/v1/image-sources";

    private static final JsonMapper JSON =
            JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

    /** A node and its kubelet's server. */
    public record Peer(String name, String address, int port) {}

    /** An image as a pod's spec names it. */
    public record Query(String namespace, String pod, String image) {
        String encoded() {
            return "namespace=%s&pod=%s&image=%s"
                    .formatted(
                            URLEncoder.encode(namespace, UTF_8),
                            URLEncoder.encode(pod, UTF_8),
                            URLEncoder.encode(image, UTF_8));
        }
    }

    public ImageSources {
        peers = List.copyOf(peers);
    }

    public byte[] toJson() {
        return JSON.writeValueAsBytes(this);
    }

    /**
     * @throws IOException with the control plane's reason, if it does not allow the transfer
     */
    static ImageSources fetch(ApiClient client, Query query)
            throws IOException, InterruptedException {
        try {
            var response = client.call(ApiCall.get(PATH + "?" + query.encoded()));
            if (!response.success()) {
                throw new IOException(
                        StatusReader.read(response.status(), response.headers(), response.body())
                                .message());
            }
            return JSON.readValue(response.body(), ImageSources.class);
        } catch (ApiUnreachableException | JacksonException e) {
            throw new IOException("no decision from the control plane: " + e.getMessage(), e);
        }
    }
}
