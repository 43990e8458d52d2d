package io.trireme.controllers.loop;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.queue.WorkProgress;

/** A transport that records each successful write as progress. */
record ProgressTransport(ApiTransport next, WorkProgress progress) implements ApiTransport {
    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        ApiResponse response = next.call(call);
        if (response.success() && !call.readOnly()) {
            progress.progressed();
        }
        return response;
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        return next.stream(call);
    }

    @Override
    public void close() {
        next.close();
    }
}
