package io.trireme.deploy.status;

import java.util.ArrayList;
import java.util.List;

/**
 * The members that run release 0.3.0, or may do so.
 *
 * @param outdated those whose last report names no build
 * @param unknown those that are starting, or have not reported since this server started
 */
public record ServerReleases(List<String> outdated, List<String> unknown) {
    static ServerReleases of(ClusterView view) {
        var outdated = new ArrayList<String>();
        var unknown = new ArrayList<String>();
        for (ServerView server : view.servers()) {
            if (server.name().equals(view.self())) {
                continue;
            }
            if (server.details().isEmpty()) {
                unknown.add(server.name());
            } else if (server.details().get().setup().build().isEmpty()) {
                outdated.add(server.name());
            }
        }
        return new ServerReleases(outdated, unknown);
    }
}
