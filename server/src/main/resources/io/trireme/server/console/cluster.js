// The panels that show the cluster document: key facts, servers, leaders and the HA level.

import { h } from "./dom.js";
import { UNKNOWN, bytes, capitalized, duration, number, roleName } from "./format.js";
import { isLeading } from "./model.js";
import {
    icon,
    panel,
    replicatedBadge,
    serverName,
    staleBadge,
    status,
    table,
    withCode,
} from "./parts.js";

/** @import {Leader, Server, Snapshot} from "./model.js" */

/** @param {Snapshot} snapshot */
export function facts(snapshot) {
    const { quorum, nodes, store, backup, clusterVersion } = snapshot.cluster;
    const expiry = certificateSeconds(snapshot);
    const known = quorum.available && !snapshot.stale ? "" : ", last known";
    const rows = [
        [
            "Healthy voters",
            `${quorum.healthy} of ${quorum.voters}`,
            `a quorum needs ${quorum.needed}`,
        ],
        ["Nodes", `${number(nodes?.ready)} of ${number(nodes?.total)}`, `ready${known}`],
        ["Store", bytes(store.usedBytes), `of ${bytes(store.quotaBytes)}${known}`],
        [
            "Last backup",
            backup.last ? `${since(backup.last, snapshot)} ago` : "None yet",
            backupNote(snapshot),
        ],
        [
            "Certificates",
            expiry === null ? UNKNOWN : expiry > 0 ? duration(expiry) : "Expired",
            "to the first expiry",
        ],
        [
            "HA level",
            `${snapshot.cluster.level.reached} of 6`,
            `cluster version ${number(clusterVersion)}`,
        ],
    ];
    return h(
        "dl.panel",
        { id: "facts" },
        rows.map(([name, value, note]) =>
            h(
                "div",
                {},
                h("dt", {}, name),
                h("dd", {}, h("strong", {}, value), " ", h("small", {}, note)),
            ),
        ),
    );
}

/** @param {Snapshot} snapshot */
function backupNote(snapshot) {
    const { scheduled, server, offSite } = snapshot.cluster.backup;
    const local = !scheduled ? "not scheduled" : server ? `on ${server}` : "scheduled";
    if (!offSite?.enabled) {
        return local;
    }
    return offSite.last
        ? `${local}; changes off site ${since(offSite.last, snapshot)} ago`
        : `${local}; nothing off site yet`;
}

/**
 * The seconds until the first certificate of any server expires.
 * @param {Snapshot} snapshot
 */
function certificateSeconds({ cluster, now }) {
    const times = cluster.servers
        .map((server) => Date.parse(server.certificatesExpire ?? ""))
        .filter(Number.isFinite);
    return times.length > 0 ? (Math.min(...times) - now) / 1000 : null;
}

/**
 * @param {string} time
 * @param {Snapshot} snapshot
 */
function since(time, { now }) {
    return duration((now - Date.parse(time)) / 1000);
}

/** @param {Snapshot} snapshot */
export function servers(snapshot) {
    const { cluster, stale } = snapshot;
    const columns = [
        "th:Server",
        "td.wide:State",
        "td:Raft role",
        "td.number:Term",
        "td.number:Index",
        "td.number:Lag",
        "td.wide:Safe to stop",
    ];
    const rows = cluster.servers.map((server) => {
        const figure = (/** @type {number | null} */ value) =>
            h(server.reachable ? "span" : "span.last-known", {}, number(value));
        return [
            [
                serverName(cluster, server.name),
                h("small", {}, server.apiUrl?.replace("https://", "")),
                h("small", {}, server.release),
            ],
            stateOf(server, snapshot),
            h(
                server.role === "leader" ? "span.badge.leader" : "span",
                {},
                capitalized(server.role),
            ),
            figure(server.term),
            figure(server.index),
            figure(server.lag),
            stale ? status("unknown", "Unknown") : safetyOf(server),
        ];
    });
    return panel("servers", "Servers", staleBadge(snapshot), table(columns, rows));
}

/**
 * @param {Server} server
 * @param {Snapshot} snapshot
 */
function stateOf({ reachable, ready, reason, unhealthy, ageSeconds }, { age, stale }) {
    if (!reachable) {
        const seen =
            ageSeconds === null ? "never seen" : `last seen ${duration(ageSeconds + age)} ago`;
        return [status("bad", "Unreachable"), h("small", {}, seen)];
    }
    if (unhealthy) {
        return [status("bad", "Unhealthy"), h("small", {}, unhealthy)];
    }
    if (!ready) {
        return [status("warning", "Not ready"), h("small", {}, reason)];
    }
    return stale ? status("unknown", "Was ready") : status("good", "Ready");
}

/** @param {Server} server */
function safetyOf({ safeToStop, stopReason }) {
    return [
        safeToStop ? status("good", "Yes") : status("bad", "No"),
        h("small", {}, withCode(capitalized(stopReason ?? ""))),
    ];
}

/** @param {Snapshot} snapshot */
export function leaders(snapshot) {
    const term = snapshot.cluster.servers.find((server) => server.role === "leader")?.term;
    const rows = snapshot.cluster.leaders.map((leader) => [
        roleName(leader.role),
        holderOf(leader, snapshot),
        h(
            isLeading(leader) ? "code" : "code.last-known",
            {},
            leader.token ?? (leader.role === "store" && term ? `term ${term}` : UNKNOWN),
        ),
    ]);
    const columns = ["th:Component", "td:Leader", "td.number:Fencing token"];
    return panel("leaders", "Leaders", replicatedBadge(snapshot), table(columns, rows));
}

/**
 * @param {Leader} leader
 * @param {Snapshot} snapshot
 */
function holderOf(leader, snapshot) {
    const name = leader.server ?? leader.leader;
    if (!name || !isLeading(leader)) {
        return [status("bad", "None"), name && h("small", {}, `was ${name}`)];
    }
    if (leader.stalled) {
        return [
            serverName(snapshot.cluster, name),
            " ",
            status("bad", "Stalled"),
            h("small", {}, leader.stalled),
        ];
    }
    const confirmed = snapshot.cluster.quorum.available && !snapshot.stale;
    const term = leader.since && `for ${since(leader.since, snapshot)}`;
    return [serverName(snapshot.cluster, name), h("small", {}, confirmed ? term : "unconfirmed")];
}

/** @param {Snapshot} snapshot */
export function level(snapshot) {
    const { reached, next, note, levels } = snapshot.cluster.level;
    const steps = levels.map((step) =>
        h(
            step.met ? "li" : "li.unmet",
            { "aria-current": step.level === reached && "step" },
            h("b", {}, step.level),
            h("span", {}, capitalized(step.name)),
            step.met && icon("good"),
            h(step.met ? "span.visually-hidden" : "small", {}, step.met ? "met" : "not met"),
        ),
    );
    return panel(
        "level",
        `High availability: level ${reached}`,
        staleBadge(snapshot),
        h("ol.levels", {}, steps),
        h(
            "p.note",
            {},
            next && h("strong", {}, withCode(`${capitalized(next)} `)),
            note && `${note} `,
            "The level follows from the configuration and state; ",
            h("code", {}, "trireme chaos run"),
            " proves it.",
        ),
    );
}
