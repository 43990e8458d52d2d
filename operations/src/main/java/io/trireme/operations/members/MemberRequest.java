package io.trireme.operations.members;

import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.JsonStream;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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

    /**
     * The members after this change, without any check. The first release has no dry run of its
     * own.
     */
    public List<StoreMember> preview(List<StoreMember> members) {
        Stream<StoreMember> named = members.stream().filter(one -> one.name().equals(name));
        Stream<StoreMember> changed =
                switch (action) {
                    case ADD_LEARNER, ADD_VOTER ->
                            Stream.of(
                                    new StoreMember(
                                            name,
                                            Optional.empty(),
                                            peer,
                                            Optional.empty(),
                                            action == Verb.ADD_LEARNER));
                    case PROMOTE ->
                            named.map(old ->
                                    new StoreMember(
                                            name, old.id(), old.peer(), old.clientUrl(), false));
                    case UPDATE ->
                            named.map(old ->
                                    new StoreMember(
                                            name, old.id(), peer, old.clientUrl(), old.learner()));
                    case REMOVE -> Stream.empty();
                };
        return Stream.concat(members.stream().filter(one -> !one.name().equals(name)), changed)
                .sorted(Comparator.comparing(StoreMember::name))
                .toList();
    }

    /** Applies this change through {@link MemberRoutes}. */
    public MemberRoutes.Listing send(AdminClient client) throws IOException, InterruptedException {
        try (var response = client.open(AdminClient.jsonPost(MemberRoutes.MEMBERS, this))) {
            return JsonStream.next(response, MemberRoutes.Listing.class);
        }
    }
}
