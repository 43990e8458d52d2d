// The nodes, a page at a time, with those that need attention first.

import { h } from "./dom.js";
import { UNKNOWN, count, number } from "./format.js";
import { nodeLoss } from "./loss.js";
import { feedBadge, panel, placeholder, replicatedBadge, status, table } from "./parts.js";

/** @import {Child} from "./dom.js" */
/** @import {NodeRow, Snapshot, State} from "./model.js" */

const PAGE_SIZE = 8;
const RIGHT = "list and watch nodes";
const NAMES = new Intl.Collator("en", { numeric: true });

/** @param {NodeRow} node */
function conditionOf(node) {
    const [ready, cordoned] = node.status.split(",");
    if (ready !== "Ready") {
        const text = cordoned ? "Not ready, cordoned" : "Not ready";
        return { rank: 0, tone: /** @type {const} */ ("bad"), text };
    }
    return cordoned
        ? { rank: 1, tone: /** @type {const} */ ("warning"), text: "Cordoned" }
        : { rank: 2, tone: /** @type {const} */ ("good"), text: "Ready" };
}

/**
 * A state matches only from its start, so that "ready" does not find "Not ready".
 * @param {NodeRow} node
 * @param {string} state
 * @param {string} filter in lower case
 */
function matchesFilter({ status: raw, ...columns }, state, filter) {
    const states = `${state},${raw}`.toLowerCase().split(/, ?/);
    return (
        states.some((one) => one.startsWith(filter)) ||
        Object.values(columns).join("\n").toLowerCase().includes(filter)
    );
}

/**
 * @param {Iterable<NodeRow>} all
 * @param {string} filter the start of a state, or text that another column contains
 * @param {number} wanted the page, from 0; the nearest one that exists is returned
 */
export function pageOfNodes(all, filter, wanted) {
    const text = filter.trim().toLowerCase();
    const matches = [...all]
        .map((node) => ({ node, ...conditionOf(node) }))
        .filter((row) => matchesFilter(row.node, row.text, text))
        .sort((a, b) => a.rank - b.rank || NAMES.compare(a.node.name, b.node.name));
    const pages = Math.max(1, Math.ceil(matches.length / PAGE_SIZE));
    const page = Math.max(0, Math.min(wanted, pages - 1));
    const rows = matches.slice(page * PAGE_SIZE, (page + 1) * PAGE_SIZE);
    return { rows, page, pages, total: matches.length };
}

/**
 * @param {State} state
 * @param {Snapshot | null} snapshot
 * @param {number} time
 */
export function nodes({ nodes: feed, nodeFilter, nodePage, openNode }, snapshot, time) {
    if (!feed.value) {
        return panel("nodes", "Nodes", null, placeholder(feed.failure, RIGHT));
    }
    const { rows, page, pages, total } = pageOfNodes(feed.value.values(), nodeFilter, nodePage);
    const old = (snapshot && replicatedBadge(snapshot)) || feedBadge(feed, time);
    const filter = h("input", {
        id: "node-filter",
        type: "search",
        value: nodeFilter,
        placeholder: "Filter",
        "aria-label": "Filter nodes",
    });
    const cells = rows.map(({ node, tone, text }) => [
        h(
            "button.link",
            {
                type: "button",
                name: "node",
                value: node.name,
                "aria-expanded": String(node.name === openNode?.name),
            },
            node.name,
        ),
        old ? status("unknown", `Was ${text.toLowerCase()}`) : status(tone, text),
        node.roles || UNKNOWN,
        node.address || UNKNOWN,
        node.version || UNKNOWN,
    ]);
    return panel(
        "nodes",
        "Nodes",
        [old, filter],
        total > 0
            ? table(["th:Node", "td:State", "td:Roles", "td:Address", "td:Version"], cells)
            : h(
                  "p.empty",
                  {},
                  feed.value.size > 0 ? "No node matches the filter." : "The cluster has no nodes.",
              ),
        openNode && details(openNode, old, time),
        pages > 1 &&
            h(
                "nav.pager",
                { "aria-label": "Pages of nodes" },
                h(
                    "span",
                    {},
                    `${count(total, "node")}, page ${number(page + 1)} of ${number(pages)}`,
                ),
                pageButton("Previous", page - 1, pages),
                pageButton("Next", page + 1, pages),
            ),
    );
}

/**
 * A button that is only marked as disabled keeps the keyboard's focus.
 * @param {string} label
 * @param {number} value
 * @param {number} pages
 */
function pageButton(label, value, pages) {
    const disabled = String(value < 0 || value >= pages);
    return h(
        "button",
        { type: "button", name: "node-page", value, "aria-disabled": disabled },
        label,
    );
}

/**
 * @param {NonNullable<State["openNode"]>} open
 * @param {Child} old a badge, if the server's own view of the nodes is old
 * @param {number} time
 */
function details({ name, object: feed, loss }, old, time) {
    const object = feed.value;
    if (!object) {
        return h("p.note", {}, `${name}: ${feed.failure?.message ?? "loading…"}`);
    }
    const groups = {
        Conditions: (object.status?.conditions ?? []).map(
            (one) => `${one.type}=${one.status}${one.message ? `: ${one.message}` : ""}`,
        ),
        Taints: (object.spec?.taints ?? []).map(
            (one) => `${one.key}${one.value ? `=${one.value}` : ""}:${one.effect}`,
        ),
        Labels: Object.entries(object.metadata.labels ?? {}).map(
            ([key, value]) => `${key}=${value}`,
        ),
    };
    return h(
        "div.details",
        {},
        h("h3", {}, name, old || feedBadge(feed, time)),
        h(
            "dl",
            {},
            Object.entries(groups).flatMap(([title, lines]) => [
                h("dt", {}, title),
                h("dd", {}, lines.length > 0 ? lines.map((line) => h("code", {}, line)) : "None"),
            ]),
        ),
        nodeLoss(loss, old, time),
    );
}
