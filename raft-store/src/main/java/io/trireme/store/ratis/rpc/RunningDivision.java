package io.trireme.store.ratis.rpc;

import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;

import java.io.IOException;

/**
 * Keeps calls away from a member that starts or stops, for each of which Ratis would log an error.
 */
final class RunningDivision {
    private RunningDivision() {}

    /**
     * @throws IOException if the server is not in that group, still reads its log, or stops
     */
    static RaftServer.Division require(RaftServer server, RaftGroupId group) throws IOException {
        RaftServer.Division division = server.getDivision(group);
        // Not by its state: one whose log does not name it yet is STARTING until entries come.
        if (division.getInfo().getCurrentRole() == null) {
            throw new ServerNotReadyException(division.getMemberId() + " is still starting");
        }
        if (division.getInfo().getLifeCycleState().isClosingOrClosed()) {
            throw new ServerNotReadyException(division.getMemberId() + " is stopping");
        }
        return division;
    }
}
