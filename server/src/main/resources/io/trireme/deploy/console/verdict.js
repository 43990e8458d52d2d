// Answers "is the cluster healthy?" and "can a server be taken down now?".

import { capitalized, count, duration, list } from "./format.js";
import { isLeading } from "./model.js";

/** @import {Cluster, Server, Snapshot} from "./model.js" */
/** @typedef {"good" | "warning" | "bad" | "unknown"} Tone */
/** @typedef {{tone: Tone, title: string, detail: string}} Answer */

/**
 * @param {Snapshot} snapshot
 * @returns {Answer}
 */
export function health(snapshot) {
    const last = lastHealth(snapshot);
    if (!snapshot.stale) {
        return last;
    }
    return {
        tone: "unknown",
        title: "Connection lost",
        detail: `Everything below is ${duration(snapshot.age)} old. The last state was: ${last.title.toLowerCase()}.`,
    };
}

/**
 * @param {Snapshot} snapshot
 * @returns {Answer}
 */
function lastHealth(snapshot) {
    const { server, servers, quorum, store } = snapshot.cluster;
    if (!quorum.available) {
        const voters = servers.filter((one) => one.voter && one.reachable).length;
        return voters >= quorum.needed
            ? {
                  tone: "bad",
                  title: "No leader",
                  detail: "Writes wait until the servers have elected a leader.",
              }
            : {
                  tone: "bad",
                  title: "No quorum",
                  detail:
                      `${server} reaches ${voters} of ${count(quorum.voters, "voter")} and needs ${quorum.needed}. ` +
                      "It accepts no writes. Running pods keep running.",
              };
    }
    if (store.full) {
        return {
            tone: "bad",
            title: "Store full",
            detail: "Writes are rejected until objects are deleted or the quota is raised.",
        };
    }
    const faults = [...faultsOf(snapshot.cluster), ...nodeFaultsOf(snapshot.cluster)];
    const errors = (snapshot.cluster.problems ?? []).filter((one) => one.severity === "error");
    if (faults.length === 0 && errors.length > 0) {
        faults.push(`See the ${errors.length === 1 ? "problem" : "problems"} below.`);
    }
    const tolerance =
        quorum.failuresTolerated > 0
            ? `The cluster tolerates ${count(quorum.failuresTolerated, "server failure")}.`
            : "The next server failure stops writes.";
    if (faults.length > 0) {
        return { tone: "warning", title: "Degraded", detail: [...faults, tolerance].join(" ") };
    }
    const ready = servers.length === 1 ? "The only server is" : `All ${servers.length} servers are`;
    return { tone: "good", title: "Healthy", detail: `${ready} ready. ${tolerance}` };
}

/** @param {Cluster} cluster */
function faultsOf({ servers, leaders, quorum }) {
    const running = servers.filter((one) => one.voter && !faultOf(one));
    const behind = running.length - quorum.healthy;
    return [
        ...servers.flatMap((server) => faultOf(server) ?? []),
        ...(behind > 0
            ? [`${count(behind, "voter")} ${behind === 1 ? "is" : "are"} catching up.`]
            : []),
        ...leaders
            .filter((leader) => !isLeading(leader))
            .map((leader) => `The ${leader.role.replaceAll("-", " ")} has no leader.`),
        ...leaders
            .filter((leader) => isLeading(leader) && leader.stalled)
            .map((leader) => `The ${leader.role.replaceAll("-", " ")} is stalled.`),
    ];
}

/** @param {Server} server */
function faultOf({ name, reachable, ready, unhealthy }) {
    if (!reachable) {
        return `${name} is unreachable.`;
    }
    if (unhealthy) {
        return `${name}: ${unhealthy}.`;
    }
    return ready === false ? `${name} is not ready.` : null;
}

/** @param {Cluster} cluster */
function nodeFaultsOf({ nodes }) {
    const notReady = (nodes?.total ?? 0) - (nodes?.ready ?? 0);
    return notReady > 0
        ? [`${count(notReady, "node")} ${notReady === 1 ? "is" : "are"} not ready.`]
        : [];
}

/**
 * @param {Snapshot} snapshot
 * @returns {Answer}
 */
export function maintenance({ cluster, stale }) {
    if (stale) {
        return { tone: "unknown", title: "Unknown", detail: "Do not decide from old data." };
    }
    const running = cluster.servers.filter((server) => server.reachable);
    const safe = running.filter((server) => server.safeToStop).map((server) => server.name);
    const down = cluster.servers.filter((server) => !server.reachable).map((server) => server.name);
    if (!cluster.quorum.available || safe.length === 0) {
        const detail =
            down.length > 0 ? `Bring back ${list(down)} first.` : (running[0]?.stopReason ?? "");
        return { tone: "bad", title: "No", detail };
    }
    return safe.length === running.length
        ? { tone: "good", title: "Yes, any one", detail: "Then check here again before the next." }
        : {
              tone: "warning",
              title: `Only ${safe.join(" or ")}`,
              detail: running.some((server) => server.ready && server.loading)
                  ? "The others must wait until its informers have loaded."
                  : "The quorum needs the others.",
          };
}

/**
 * Each warning as a sentence, followed by its runbook's path in the package.
 * @param {Cluster} cluster
 */
export function warnings(cluster) {
    return cluster.warnings.map((text, index) => {
        const id = cluster.problems?.[index]?.id;
        const runbook = id ? ` Runbook: docs/runbooks/status.md#${id}` : "";
        return `${capitalized(text)}.${runbook}`;
    });
}
