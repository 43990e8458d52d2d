package io.trireme.node.kubelet.volumecopy;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;

import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The node's calls of the routes in {@link VolumeWork}. */
record VolumeRoutesClient(ApiClient client) {
    /** A later release may send more fields. */
    private static final JsonMapper JSON =
            JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

    List<VolumeWork.Assignment> assignments() throws InterruptedException {
        byte[] body = client.send(ApiCall.get(VolumeWork.ASSIGNMENTS));
        return JSON.readValue(body, VolumeWork.Assignments.class).items();
    }

    void post(String path, Record message) throws InterruptedException {
        var headers = new TreeMap<>(Map.of("content-type", "application/json"));
        var _ = client.send(new ApiCall("POST", path, headers, JSON.writeValueAsBytes(message)));
    }
}
