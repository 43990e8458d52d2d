package io.trireme.apiserver.server;

import io.trireme.apiserver.ApiRequest;
import io.trireme.serving.http.RequestHandler;

import java.io.IOException;
import java.util.Optional;

/** Serves the public files, and passes every other request to the API. */
record PublicFilesHandler(PublicFiles files, RequestHandler api) implements RequestHandler {
    @Override
    public void handle(ApiRequest request, Target target) throws IOException, InterruptedException {
        var file = files.find(request.method(), request.path());
        if (file.isPresent()) {
            target.send(file.get());
        } else {
            api.handle(request, target);
        }
    }

    @Override
    public Optional<Place> enter(ApiRequest request) {
        return api.enter(request);
    }

    @Override
    public boolean takesBodyAsItComes(String target) {
        return api.takesBodyAsItComes(target);
    }
}
