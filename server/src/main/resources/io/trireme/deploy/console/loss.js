// What the loss of a node would do, as `trireme explain node` reports it.

import { h } from "./dom.js";
import { count, list } from "./format.js";
import { status } from "./parts.js";

/** @import {Failure, LostPod, NodeLoss} from "./model.js" */

const RIGHT =
    "get /trireme/v1/explain/nodes/* and nodes, and to list pods, services and persistentvolumes";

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
 * @param {NodeLoss | null} loss
 * @param {Failure | null} failure
 */
export function nodeLoss(loss, failure) {
    const title = h("h4", {}, "If this node is lost");
    if (!loss) {
        const text =
            failure?.status === 403
                ? `You need the right to ${RIGHT}.`
                : (failure?.message ?? "Loading…");
        return h("div.loss", {}, title, h("p", {}, text));
    }
    const moving = pods(loss, "moves").length;
    const quorum = quorumText(loss.quorum);
    const groups = {
        Quorum: [loss.quorum.survives ? quorum : status("bad", quorum)],
        "Interrupted Services": loss.services.map(({ namespace, name, endpoints }) =>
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
        Replaced: moving > 0 ? [`${count(moving, "pod")}, on other nodes`] : [],
    };
    return h(
        "div.loss",
        {},
        title,
        h(
            "p",
            {},
            loss.survives
                ? status("good", "The cluster and its workloads survive.")
                : status("bad", "There will be an outage."),
        ),
        h(
            "dl",
            {},
            Object.entries(groups)
                .filter(([, lines]) => lines.length > 0)
                .flatMap(([name, lines]) => [h("dt", {}, name), h("dd", {}, lines)]),
        ),
    );
}
