package io.trireme.store.ratis.transport;

import io.trireme.store.Bytes;
import io.trireme.store.HistoryPoint;
import io.trireme.store.core.ByteReader;
import io.trireme.store.core.ByteWriter;

import java.util.List;

/**
 * The request and the response of a comparison of two members' histories. A reader ignores trailing
 * bytes, so that later builds can add fields.
 *
 * @param run random for each start of the sender
 * @param match the result of looking for the receiver's point in the sender's history
 * @param recovered the clusters that a recovery from a lost quorum has replaced on the sender
 */
public record HistoryMessage(
        String cluster,
        List<String> ancestors,
        String sender,
        String run,
        HistoryPoint point,
        HistoryPoint.Match match,
        List<String> recovered) {
    byte[] encode() {
        var out = new ByteWriter(256);
        for (String field :
                List.of(
                        cluster,
                        String.join("\n", ancestors),
                        sender,
                        run,
                        point.text(),
                        match.name(),
                        String.join("\n", recovered))) {
            out.writeBytes(Bytes.utf8(field));
        }
        return out.toBytes().array();
    }

    static HistoryMessage decode(byte[] bytes) {
        var in = new ByteReader(Bytes.wrap(bytes));
        return new HistoryMessage(
                in.readBytes().toUtf8(),
                in.readBytes().toUtf8().lines().toList(),
                in.readBytes().toUtf8(),
                in.readBytes().toUtf8(),
                HistoryPoint.parse(in.readBytes().toUtf8()),
                HistoryPoint.Match.valueOf(in.readBytes().toUtf8()),
                in.readBytes().toUtf8().lines().toList());
    }
}
