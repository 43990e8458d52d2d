package io.trireme.apiserver.flowcontrol;

import io.trireme.api.kinds.Fields;

import tools.jackson.databind.JsonNode;

import java.util.OptionalLong;

/**
 * A parsed PriorityLevelConfiguration.
 *
 * @param uid empty for a default that is not stored
 * @param borrowingLimitPercent empty if the level may borrow without limit
 */
record LevelConfig(
        String name,
        String uid,
        boolean exempt,
        long shares,
        long lendablePercent,
        OptionalLong borrowingLimitPercent,
        QueueSet.Shape queuing) {

    static LevelConfig of(JsonNode object) {
        boolean exempt = Fields.text(object, "spec", "type").equals("Exempt");
        var spec = Fields.at(object, "spec", exempt ? "exempt" : "limited");
        var queuing = Fields.at(spec, "limitResponse", "queuing");
        return new LevelConfig(
                Fields.text(object, "metadata", "name"),
                Fields.text(object, "metadata", "uid"),
                exempt,
                Fields.number(spec, "nominalConcurrencyShares"),
                Fields.number(spec, "lendablePercent"),
                Fields.has(spec, "borrowingLimitPercent")
                        ? OptionalLong.of(Fields.number(spec, "borrowingLimitPercent"))
                        : OptionalLong.empty(),
                Fields.text(spec, "limitResponse", "type").equals("Queue")
                        ? new QueueSet.Shape(
                                Math.toIntExact(Fields.number(queuing, "queues")),
                                Math.toIntExact(Fields.number(queuing, "handSize")),
                                Math.toIntExact(Fields.number(queuing, "queueLengthLimit")))
                        : QueueSet.Shape.NO_QUEUING);
    }
}
