// The history view: what changed or was deleted, and the versions of one object. It reads on
// request only, because each read scans the server's archive.

import { failureOf, read } from "./api.js";
import { h } from "./dom.js";
import { UNKNOWN, capitalized, clock, count } from "./format.js";
import { commandLine, panel, status, table } from "./parts.js";

/** @import {Failure} from "./model.js" */
/** @typedef {{since: string, gaps: {from: string, to: string}[]}} Coverage */
/** @typedef {{resource: string, namespace: string, name: string}} Target */
/** @typedef {{user?: string, impersonator?: string, pod?: string}} Author */
/** @typedef {Target & {revision: number, time: string, action: string, author?: Author}} Item */
/** @typedef {{archive: Coverage, items: Item[], truncated: boolean, filtered: boolean}} ChangeList */
/** @typedef {{revision: number, time: string, action: string, author?: Author, manager: string, diff: string}} Version */
/** @typedef {{versions: Version[], omitted: number, statusOnly: number}} ObjectHistory */
/** @typedef {{kind: string, namespace: string, name: string, hours: number}} Scope */
/** @typedef {Scope & {deleted: boolean, all: boolean}} Filter */

/**
 * @template T
 * @typedef {{value: T | null, failure: Failure | null}} Result Both are null while it loads.
 */

/**
 * @typedef {object} HistoryState
 * @property {Filter} filter
 * @property {Result<ChangeList>} list
 * @property {(Result<ObjectHistory> & {target: Target}) | null} open
 */

/** @typedef {{token: string, changed: () => void}} Caller */

const PATH = "/trireme/v1/history";
const LIST_MAX = "200";
const PERIODS = new Map([
    [1, "Last hour"],
    [6, "Last 6 hours"],
    [0, "Whole archive"],
]);

/** @type {Filter} */
export const DEFAULT_FILTER = {
    kind: "",
    namespace: "",
    name: "",
    hours: 1,
    deleted: false,
    all: false,
};

/**
 * The fragment of the view's URL.
 * @param {Filter} filter
 */
export function fragmentOf(filter) {
    const changed = Object.entries(filter)
        .filter(([name, value]) => value !== DEFAULT_FILTER[/** @type {keyof Filter} */ (name)])
        .map(([name, value]) => [name, String(value)]);
    return changed.length > 0 ? `#history?${new URLSearchParams(changed)}` : "#history";
}

/**
 * @param {string} fragment
 * @returns {Filter | null} null if the fragment names another view
 */
export function filterIn(fragment) {
    const match = /^#history(\?.*)?$/.exec(fragment);
    return match && filterOf(new URLSearchParams(match[1]));
}

/**
 * @param {FormData | URLSearchParams} form
 * @returns {Filter}
 */
export function filterOf(form) {
    const text = (/** @type {string} */ name) => String(form.get(name) ?? "").trim();
    return {
        kind: text("kind"),
        namespace: text("namespace"),
        name: text("name"),
        hours:
            [...PERIODS.keys()].find((one) => String(one) === text("hours")) ??
            DEFAULT_FILTER.hours,
        deleted: form.has("deleted"),
        all: form.has("all"),
    };
}

/**
 * Starts reading a list. A late response fills a state that is no longer shown.
 * @param {Filter} filter
 * @param {Caller} caller
 * @returns {HistoryState}
 */
export function search(filter, caller) {
    const { kind, namespace, name, hours, deleted } = filter;
    const since = new Date(hours ? Date.now() - hours * 3_600_000 : 0).toISOString();
    /** @type {HistoryState} */
    const state = { filter, list: { value: null, failure: null }, open: null };
    load(state.list, { kind, namespace, since, deleted: String(deleted), limit: LIST_MAX }, caller);
    if (name) {
        openObject(state, { resource: kind, namespace, name }, caller);
    }
    return state;
}

/**
 * @param {HistoryState} state
 * @param {Target} target
 * @param {Caller} caller
 */
export function openObject(state, target, caller) {
    const { resource: kind, namespace, name } = target;
    state.open = { target, value: null, failure: null };
    load(state.open, { kind, namespace, name, all: String(state.filter.all) }, caller);
}

/**
 * @param {Result<unknown>} result
 * @param {Record<string, string>} query
 * @param {Caller} caller
 */
async function load(result, query, { token, changed }) {
    const options = { token, signal: new AbortController().signal, silenceSeconds: 75 };
    try {
        for await (const line of read(`${PATH}?${new URLSearchParams(query)}`, options)) {
            result.value = line ?? result.value;
        }
        result.failure = result.value ? null : { status: 0, message: "the response is empty" };
    } catch (error) {
        result.failure = failureOf(error);
    }
    changed();
}

/**
 * @param {HistoryState} state
 * @param {number} now
 * @param {string} [options] those with which a command finds this cluster
 */
export function history({ filter, list, open }, now, options) {
    return h(
        "main.history",
        {},
        filterForm(filter),
        panel("changes", filter.deleted ? "Deleted" : "Changed", null, ...changes(list, open, now)),
        open
            ? panel("versions", label(open.target), null, ...versions(open, now, options))
            : panel("versions", "Versions", null, h("p.empty", {}, "Choose an object.")),
    );
}

/** @param {Filter} filter */
function filterForm(filter) {
    const field = (/** @type {"kind" | "namespace" | "name"} */ name) =>
        h(
            "label",
            {},
            capitalized(name),
            h("input", { name, value: filter[name], placeholder: "all", spellcheck: "false" }),
        );
    const checkbox = (/** @type {"deleted" | "all"} */ name, /** @type {string} */ text) =>
        h("label", {}, h("input", { type: "checkbox", name, checked: filter[name] }), text);
    const periods = [...PERIODS].map(([hours, text]) =>
        h("option", { value: hours, selected: hours === filter.hours }, text),
    );
    return h(
        "form.panel",
        { id: "history-filter", role: "search" },
        field("kind"),
        field("namespace"),
        field("name"),
        h("label", {}, "Period", h("select", { name: "hours" }, periods)),
        checkbox("deleted", "Only deleted"),
        checkbox("all", "System changes"),
        h("button", { type: "submit" }, "Show"),
    );
}

/** @param {Failure | null} failure */
function pending(failure) {
    return h("p.empty", {}, failure ? status("unknown", capitalized(failure.message)) : "Loading…");
}

/** @param {Author} [author] */
function writer({ user, impersonator, pod } = {}) {
    const where = pod ? ` in pod ${pod}` : "";
    return user
        ? `by ${user}${where}${impersonator ? `, impersonated by ${impersonator}` : ""}`
        : "";
}

/** @param {Target} target */
function label({ resource, namespace, name }) {
    return `${resource} ${namespace ? `${namespace}/` : ""}${name}`;
}

/**
 * @param {Result<ChangeList>} list
 * @param {HistoryState["open"]} open
 * @param {number} now
 */
function changes({ value, failure }, open, now) {
    if (!value) {
        return [pending(failure)];
    }
    const time = (/** @type {string} */ text) => clock(Date.parse(text), now);
    const rows = value.items.map((item, index) => [
        h("time", { datetime: item.time }, time(item.time)),
        [
            h(
                "button.link",
                {
                    type: "button",
                    name: "history-object",
                    value: index,
                    "aria-expanded": String(open?.target === item),
                },
                item.name,
            ),
            h("small", {}, item.resource),
        ],
        item.namespace || UNKNOWN,
        [
            h(
                `span.${item.action === "deleted" ? "removed" : "plain"}`,
                {},
                capitalized(item.action),
            ),
            Boolean(item.author?.user) && h("small", {}, writer(item.author)),
        ],
    ]);
    const notes = [
        `The archive begins at ${time(value.archive.since)}.`,
        ...value.archive.gaps.map((gap) => `It lacks ${time(gap.from)} to ${time(gap.to)}.`),
        value.truncated && "Only the newest are shown; name a kind or a namespace.",
        value.filtered &&
            "Objects whose history you may not list are left out. The ClusterRole trireme:console covers what the role view may read.",
    ];
    const columns = ["td:Time", "th:Object", "td:Namespace", "td:Last change"];
    return [
        rows.length > 0
            ? h("div.rows", {}, table(columns, rows.reverse()))
            : h("p.empty", {}, "Nothing was found."),
        h("p.note", {}, notes.filter(Boolean).join(" ")),
    ];
}

/**
 * @param {NonNullable<HistoryState["open"]>} open
 * @param {number} now
 * @param {string | undefined} options
 */
function versions({ target, value, failure }, now, options) {
    if (!value) {
        return [pending(failure)];
    }
    return [
        value.versions.at(-1)?.action === "deleted" &&
            h("p.note", {}, "Bring it back with ", commandLine(undeleteCommand(target), options)),
        value.statusOnly > 0
            ? h("p.note", {}, `Left out: ${count(value.statusOnly, "system change")}.`)
            : value.versions.length === 0 && h("p.empty", {}, "It has not changed."),
        h("ol", {}, value.versions.map((one) => version(one, now)).reverse()),
        value.omitted > 0 &&
            h("p.note", {}, `trireme history shows ${count(value.omitted, "older version")}.`),
    ];
}

/**
 * The names of some kinds may hold what a shell would run.
 * @param {Target} target
 */
export function undeleteCommand({ resource, namespace, name }) {
    const options = namespace ? ["-n", namespace] : [];
    const words = /^[-@]/.test(name)
        ? [`${resource}/${name}`, ...options]
        : [resource, name, ...options];
    const quoted = words.map((word) =>
        /^[\w.:/-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`,
    );
    return `trireme undelete ${quoted.join(" ")}`;
}

/**
 * @param {Version} one
 * @param {number} now
 */
function version({ revision, time, action, author, manager, diff }, now) {
    /** @type {Record<string, string>} */
    const styles = { "+": "added", "-": "removed", "@": "hunk" };
    const lines = (diff.trimEnd() || "@@ no field changed @@")
        .split("\n")
        .map((line) => h(`span.${styles[line.charAt(0)] ?? "plain"}`, {}, `${line}\n`));
    return h(
        "li",
        {},
        h(
            "h3",
            {},
            [capitalized(action), writer(author), manager && `with ${manager}`]
                .filter(Boolean)
                .join(" "),
            h("small", {}, `${clock(Date.parse(time), now)} · revision ${revision}`),
        ),
        h("pre", { tabindex: 0 }, lines),
    );
}
