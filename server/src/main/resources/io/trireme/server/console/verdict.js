// The summary: the server's verdict and problems. The page judges only whether its data is old.

import { h } from "./dom.js";
import { capitalized, duration } from "./format.js";
import { commandLine, icon, status, withCode } from "./parts.js";

/** @import {Problem, Snapshot, State, Tone} from "./model.js" */
/** @typedef {{tone: Tone, title: string, detail: string}} Answer */

/** @type {Record<string, Tone>} */
const HEALTH_TONES = { healthy: "good", degraded: "warning", unavailable: "bad" };

/** @type {Record<string, Tone>} */
const STOP_TONES = { any: "good", some: "warning", none: "bad" };

/**
 * @param {Snapshot} snapshot
 * @returns {Answer}
 */
export function health({ cluster: { server, verdict }, stale, age }) {
    if (stale) {
        const last = verdict?.title.toLowerCase() ?? "unknown";
        return {
            tone: "unknown",
            title: "Connection lost",
            detail: `Everything below is ${duration(age)} old. The last state was: ${last}.`,
        };
    }
    if (!verdict) {
        const detail = `${server} has not been upgraded yet. Run \`trireme status\`.`;
        return { tone: "unknown", title: "Unknown", detail };
    }
    return {
        tone: HEALTH_TONES[verdict.health] ?? "unknown",
        title: verdict.title,
        detail: `${verdict.detail.startsWith(server) ? verdict.detail : capitalized(verdict.detail)}.`,
    };
}

/**
 * @param {Snapshot} snapshot
 * @returns {Answer}
 */
function maintenance({ cluster: { stop }, stale }) {
    if (stale || !stop) {
        return { tone: "unknown", title: "Unknown", detail: "Do not decide from this page." };
    }
    return { tone: STOP_TONES[stop.answer] ?? "unknown", title: stop.title, detail: stop.detail };
}

/**
 * @param {State} state
 * @param {Snapshot} snapshot
 */
export function summary(state, snapshot) {
    const { cluster, stale } = snapshot;
    const overall = health(snapshot);
    const problems = stale || !cluster.verdict ? [] : cluster.problems;
    const reported = problems.some(({ id }) => id.startsWith("operation-"));
    const operation = !stale && !reported && cluster.operation?.active && cluster.operation.text;
    return h(
        `section.verdict.${overall.tone}`,
        { id: "verdict", "aria-label": "Summary" },
        answer("health", "Is the cluster healthy?", overall),
        answer("maintenance", "Can I take a server down now?", maintenance(snapshot)),
        operation && h("p.advice", { id: "operation" }, status("warning", capitalized(operation))),
        (stale || !cluster.quorum.available) && connection(state, snapshot),
        problems.map((one) => problem(one, cluster.commandOptions)),
    );
}

/**
 * @param {Problem} one
 * @param {string | undefined} options
 */
function problem({ severity, message, command, machine, runbook }, options) {
    const href = `/trireme/console/${runbook.replace(/^docs\/|\.md/g, "")}`;
    return h(
        "div.advice.problem",
        {},
        h("p", {}, status(severity === "error" ? "bad" : "warning", message)),
        h("a", { href, target: "_blank" }, "Runbook"),
        command && h("p.command", {}, commandLine(command, options), machine && ` on ${machine}`),
    );
}

/**
 * @param {string} id
 * @param {string} question
 * @param {Answer} reply
 */
function answer(id, question, { tone, title, detail }) {
    return h(
        "div.answer",
        { id },
        icon(tone),
        h("div", {}, h("h2", {}, question), h("strong", {}, title), h("p", {}, withCode(detail))),
    );
}

/**
 * @param {State} state
 * @param {Snapshot} snapshot
 */
function connection({ proxied, cluster: { failure } }, { cluster, stale }) {
    const cause = stale && failure ? `${capitalized(failure.message)}. ` : "";
    if (proxied) {
        const next = stale
            ? "Retrying. If `trireme console` is still running, it moves to the first server that responds."
            : "`trireme console` moves to a server with a quorum as soon as there is one.";
        return h("p.advice", { id: "reconnect" }, cause, withCode(next));
    }
    const links = cluster.servers
        .filter(({ name, apiUrl }) => name !== cluster.server && apiUrl?.startsWith("https://"))
        .map(({ name, apiUrl }) => h("a", { href: `${apiUrl}/trireme/console/` }, name));
    return h(
        "p.advice",
        { id: "reconnect" },
        cause,
        stale ? `Retrying ${cluster.server}.` : `This is the view of ${cluster.server}.`,
        links.length > 0 && " Open the console of another server:",
        links,
    );
}
