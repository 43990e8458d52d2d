// Small views that the panels share.

import { h } from "./dom.js";
import { capitalized, duration } from "./format.js";

/** @import {Child} from "./dom.js" */
/** @import {Cluster, Failure, Feed, Snapshot, Tone} from "./model.js" */

/** Each tone has an outline and a mark of its own, so that none depends on colour. */
const ICONS = {
    good: ["M8 .5a7.5 7.5 0 1 0 0 15a7.5 7.5 0 0 0 0-15", "m4.8 8.3 2.2 2.2 4.2-4.7"],
    warning: [
        "M7 1.3a1.2 1.2 0 0 1 2 0l6.7 12a1.1 1.1 0 0 1-1 1.7H1.3a1.1 1.1 0 0 1-1-1.7z",
        "M8 5.8v3.4m0 2.8v.1",
    ],
    bad: ["M4.9.5h6.2l4.4 4.4v6.2l-4.4 4.4H4.9L.5 11.1V4.9z", "m5.5 5.5 5 5m0-5-5 5"],
    unknown: [
        "M3 1h10a2 2 0 0 1 2 2v10a2 2 0 0 1-2 2H3a2 2 0 0 1-2-2V3a2 2 0 0 1 2-2",
        "M6 6.2a2 2 0 1 1 2 2v.8m0 2.8v.1",
    ],
};

const SERVER_COLOURS = 5;

/** @param {Tone} tone */
export function icon(tone) {
    const [shape, mark] = ICONS[tone];
    return h(
        `svg.icon.${tone}`,
        { viewBox: "0 0 16 16", "aria-hidden": "true" },
        h("path.shape", { d: shape }),
        h("path.mark", { d: mark }),
    );
}

/**
 * @param {Tone} tone
 * @param {string} text
 */
export function status(tone, text) {
    return h("span.status", {}, icon(tone), h("span", {}, withCode(text)));
}

/**
 * The class that gives a server the same colour in every panel.
 * @param {Cluster | undefined} cluster
 * @param {string | null} name
 */
export function colourOf(cluster, name) {
    const index = cluster?.servers.findIndex((server) => server.name === name) ?? -1;
    return index < 0 ? "colour-none" : `colour-${index % SERVER_COLOURS}`;
}

/**
 * @param {Cluster} cluster
 * @param {string} name
 */
export function serverName(cluster, name) {
    return h(`span.server.${colourOf(cluster, name)}`, {}, name);
}

/**
 * @param {string} id
 * @param {string} title
 * @param {Child | Child[]} aside beside the title
 * @param {...Child} body
 */
export function panel(id, title, aside, ...body) {
    return h(
        "section.panel",
        { id, "aria-labelledby": `${id}-title` },
        h("header", {}, h("h2", { id: `${id}-title` }, title), aside),
        body,
    );
}

/** @param {number | null} seconds */
export function ageBadge(seconds) {
    const text = seconds === null ? "Last known" : `As of ${duration(seconds)} ago`;
    return h("span.badge.old", {}, text);
}

/** @param {Snapshot} snapshot */
export function staleBadge({ stale, age }) {
    return stale && ageBadge(age);
}

/**
 * The badge of replicated data, which a server without a quorum cannot keep current.
 * @param {Snapshot} snapshot
 */
export function replicatedBadge(snapshot) {
    const { available, ageSeconds } = snapshot.cluster.quorum;
    return available
        ? staleBadge(snapshot)
        : ageBadge(ageSeconds === null ? null : ageSeconds + snapshot.age);
}

/**
 * @param {Feed<unknown>} feed
 * @param {number} time
 */
export function feedBadge(feed, time) {
    return feed.value !== null && feed.failure !== null && ageBadge((time - feed.time) / 1000);
}

/** @param {string} right */
export function missingRight(right) {
    return `You need the right to ${right}. The ClusterRole trireme:console gives it.`;
}

/**
 * A server's message, with what it has in backticks as code.
 * @param {string} text
 */
export function withCode(text) {
    return text.split(/`([^`]+)`/).map((part, index) => (index % 2 ? h("code", {}, part) : part));
}

/**
 * Stands in for data that has not been read.
 * @param {Failure | null} failure
 * @param {string} right what a 403 lacks
 */
export function placeholder(failure, right) {
    if (!failure) {
        return h("p.empty", {}, "Loading…");
    }
    const title = failure.status === 403 ? missingRight(right) : "Not available; retrying";
    return h(
        "div.empty",
        {},
        h("strong", {}, status("unknown", title)),
        h("p", {}, capitalized(failure.message)),
    );
}

/**
 * A table. On a narrow screen each cell is shown below the name of its column.
 * @param {string[]} columns a tag with classes, a colon, and the name
 * @param {(Child | Child[])[][]} rows
 */
export function table(columns, rows) {
    const specs = columns.map((column) => column.split(":"));
    const head = specs.map(([cell = "", name]) =>
        h(cell.replace("td", "th"), { scope: "col" }, name),
    );
    const body = rows.map((cells) =>
        h(
            "tr",
            {},
            specs.map(([cell = "", name], index) =>
                h(
                    cell,
                    cell.startsWith("th") ? { scope: "row" } : { "data-label": name },
                    cells[index],
                ),
            ),
        ),
    );
    return h("table", {}, h("thead", {}, h("tr", {}, head)), h("tbody", {}, body));
}

/**
 * A command to copy. Without the cluster's options, `trireme` could change another cluster.
 * @param {string} command
 * @param {string | undefined} options
 */
export function commandLine(command, options) {
    const complete = options && command.startsWith("trireme ") ? `${command} ${options}` : command;
    return h("code", {}, complete);
}
