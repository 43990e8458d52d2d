package io.trireme.operations.members;

import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.JsonStream;

import java.io.IOException;

/**
 * A change of one member. The components are the fields of a JSON document.
 *
 * @param peer the Raft address of an addition or an update; otherwise empty
 */
public record MemberRequest(Verb action, String name, String peer) {
    /** The kinds of change. */
    public enum Verb {
        ADD_LEARNER,
        ADD_VOTER,
        PROMOTE,
        UPDATE,
        REMOVE
    }

    /** Applies this change through {@link MemberRoutes}. */
    public MemberRoutes.Listing send(AdminClient client) throws IOException, InterruptedException {
        try (var response = client.open(AdminClient.jsonPost(MemberRoutes.MEMBERS, this))) {
            return JsonStream.next(response, MemberRoutes.Listing.class);
        }
    }
}
