package io.trireme.deploy.command.change;

import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.ClientErrorException;
import io.trireme.operations.members.MemberRequest;
import io.trireme.operations.members.MemberRoutes;
import io.trireme.operations.members.StoreMember;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The store's members through {@link MemberRoutes}. */
record ApiStoreMembers(AdminClient client) implements StoreMembers {
    @Override
    public List<StoreMember> list() throws IOException, InterruptedException {
        return accepted(client.get(MemberRoutes.MEMBERS, MemberRoutes.Listing.class));
    }

    @Override
    public Optional<List<StoreMember>> check(MemberRequest change)
            throws IOException, InterruptedException {
        return Optional.of(
                accepted(client.post(MemberRoutes.PLAN, change, MemberRoutes.Listing.class)));
    }

    @Override
    public List<StoreMember> apply(MemberRequest change) throws IOException, InterruptedException {
        MemberRoutes.Listing after;
        try {
            after = change.send(client);
        } catch (IOException e) {
            throw e instanceof ClientErrorException ? e : StoreMembers.outcomeUnknown(e);
        }
        return accepted(after);
    }

    private static List<StoreMember> accepted(MemberRoutes.Listing listing) throws IOException {
        if (listing.rejected().isPresent()) {
            throw new IOException(listing.rejected().get());
        }
        return listing.members();
    }

    @Override
    public Leadership leadership() throws IOException, InterruptedException {
        Optional<String> leader = Optional.empty();
        var applied = new TreeMap<String, Long>();
        for (JsonNode member : client.get("/trireme/v1/members", JsonNode.class).path("members")) {
            String name = member.path("name").asString();
            if (member.path("reachable").asBoolean(false)) {
                applied.put(name, member.path("index").asLong(0));
            }
            if (member.path("role").asString("").equals("leader")) {
                leader = Optional.of(name);
            }
        }
        return new Leadership(leader, applied);
    }

    @Override
    public void moveLeader(String leader, String successor)
            throws IOException, InterruptedException {
        var _ =
                client.on(leader)
                        .post(
                                MemberRoutes.LEADER,
                                new MemberRoutes.Successor(successor),
                                MemberRoutes.Successor.class);
    }

    @Override
    public void close() {
        client.close();
    }
}
