// What the loss of a node would do, as `trireme explain node` reports it.

import { h } from "./dom.js";
import { count, duration, list } from "./format.js";
import { feedBadge, missingRight, status } from "./parts.js";

/** @import {Child} from "./dom.js" */
/** @import {Feed, LostPod, NodeLoss} from "./model.js" */

const RIGHT = "explain a node's loss, which names pods, Services and volumes";

/** @param {NodeLoss["quorum"]} quorum */
function quorumText({ servers, remaining, voters, needed }) {
    return servers.length === 0
        ? "No server runs on it."
        : `It runs ${list(servers)}. Without it, ${remaining} of ${voters} voting members are healthy, and a quorum is ${needed}.`;
}

/**
 * @param {boolean} harmful
 * @param {string} name
 * @param {string} text
 */
function finding(harmful, name, text) {
    return h("div", {}, status(harmful ? "bad" : "warning", `${name}: ${text}`));
}

/**
 * @param {NodeLoss} loss
 * @param {LostPod["outcome"]} outcome
 */
function pods(loss, outcome) {
    return loss.pods
        .filter((pod) => pod.outcome === outcome)
        .map((pod) => finding(pod.stopsWorkload, `${pod.namespace}/${pod.name}`, pod.reason));
}

/**
 * @param {Feed<NodeLoss>} feed
 * @param {Child} oldView a badge, if the server explains from an old view of the cluster
 * @param {number} time
 */
export function nodeLoss(feed, oldView, time) {
    const { value: loss, failure } = feed;
    const title = loss?.down ? "This node is down" : "If this node is lost";
    if (!loss) {
        const text = failure?.status === 403 ? missingRight(RIGHT) : failure?.message;
        return h("div.loss", {}, h("h4", {}, title), h("p", {}, text ?? "Loading…"));
    }
    const old = oldView || feedBadge(feed, time);
    const age = h("small", {}, `checked ${duration((time - feed.time) / 1000)} ago`);
    const tone = !loss.survives ? "bad" : loss.down ? "warning" : "good";
    const moving = pods(loss, "moves").length;
    const quorum = quorumText(loss.quorum);
    const groups = {
        Quorum: [loss.quorum.survives ? quorum : status("bad", quorum)],
        [loss.down ? "Services that are down" : "Interrupted Services"]: loss.services.map(
            ({ namespace, name, endpoints }) =>
                finding(
                    true,
                    `${namespace}/${name}`,
                    `${count(endpoints, "endpoint")}, none elsewhere`,
                ),
        ),
        "Fit nowhere else": pods(loss, "unschedulable"),
        "Will not move": pods(loss, "stays"),
        "Volumes left behind": loss.volumes.map(({ claim, reason }) =>
            finding(false, claim, reason),
        ),
        "Not evaluated": pods(loss, "unknown"),
        [loss.down ? "To be replaced" : "Replaced"]:
            moving > 0 ? [`${count(moving, "pod")}, on other nodes`] : [],
    };
    return h(
        "div.loss",
        {},
        h("h4", {}, title, old || age),
        loss.summary && h("p", {}, status(old ? "unknown" : tone, loss.summary)),
        h(
            "dl",
            {},
            Object.entries(groups)
                .filter(([, lines]) => lines.length > 0)
                .flatMap(([name, lines]) => [h("dt", {}, name), h("dd", {}, lines)]),
        ),
    );
}
