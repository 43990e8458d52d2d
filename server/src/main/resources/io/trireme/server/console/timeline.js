// The leader of each component over time, and the events behind it.

import { timeAxis } from "./charts.js";
import { h } from "./dom.js";
import { capitalized, clock, list, roleName } from "./format.js";
import { isLeading } from "./model.js";
import { colourOf, feedBadge, icon, panel, placeholder, staleBadge } from "./parts.js";

/** @import {ClusterEvent, Leader, Snapshot, State, Tone} from "./model.js" */
/** @typedef {{holder: string, start: number, end: number}} Term */

const SPANS = { "5 min": 300, "1 h": 3600, "24 h": 86400 };
const EVENTS_SHOWN = 100;

/** @type {Record<string, Tone>} */
const TONES = {
    "quorum-lost": "bad",
    "quorum-restored": "good",
    "server-unreachable": "warning",
    "server-reachable": "good",
};

/**
 * The terms of one component. Each lasts until the next, unless the quorum is lost first.
 * @param {ClusterEvent[]} events oldest first
 * @param {Leader} leader the latest
 * @param {number} end when the latest was reported
 * @returns {Term[]}
 */
export function termsOf(events, leader, end) {
    /** @type {{holder: string | null, start: number}[]} */
    const changes = [];
    let holder = null;
    for (const { type, role, to, time } of events) {
        const elected = role === leader.role && (type === "election" || type === "takeover");
        holder = elected ? to : holder;
        if (elected || type === "quorum-restored" || type === "quorum-lost") {
            changes.push({
                holder: type === "quorum-lost" ? null : holder,
                start: Date.parse(time),
            });
        }
    }
    const latest = leader.server ?? leader.leader;
    if (isLeading(leader) && leader.since && holder !== latest) {
        // The term began before this server's history.
        const start = Date.parse(leader.since);
        changes.push({ holder: latest, start });
        changes.sort((a, b) => a.start - b.start);
        changes.forEach((change, index) => {
            const restored = change.start > start && changes[index - 1]?.holder === null;
            change.holder = restored ? latest : change.holder;
        });
    }
    const last = isLeading(leader) ? end : end - (leader.ageSeconds ?? 0) * 1000;
    return changes
        .map((change, index) => ({
            holder: change.holder ?? "",
            start: change.start,
            end: changes[index + 1]?.start ?? last,
        }))
        .filter((term) => term.holder && term.end > term.start);
}

/**
 * @param {State} state
 * @param {Snapshot | null} snapshot
 * @param {number} time
 */
export function timeline({ events, timelineSeconds }, snapshot, time) {
    const spans = Object.entries(SPANS).map(([label, value]) =>
        h(
            "button",
            {
                type: "button",
                name: "timeline",
                value,
                "aria-pressed": String(value === timelineSeconds),
            },
            label,
        ),
    );
    const aside = [
        (snapshot && staleBadge(snapshot)) || feedBadge(events, time),
        snapshot && h("div.choice", { role: "group", "aria-label": "Time span" }, spans),
    ];
    return panel(
        "timeline",
        "Leadership",
        aside,
        snapshot && lanes(events.value ?? [], snapshot, timelineSeconds),
        events.value
            ? eventList(events.value, snapshot?.now ?? Date.now())
            : placeholder(events.failure, "get /trireme/v1/events"),
    );
}

/**
 * @param {ClusterEvent[]} events
 * @param {Snapshot} snapshot
 * @param {number} seconds
 */
function lanes(events, { cluster, now, age, stale }, seconds) {
    const percent = (/** @type {number} */ at) => Math.max(0, 100 - (now - at) / (seconds * 10));
    const rows = cluster.leaders.flatMap((leader) => {
        const terms = termsOf(events, leader, stale ? now - age * 1000 : now).filter(
            (term) => percent(term.end) > 0,
        );
        const bars = terms.map(({ holder, start, end }) =>
            h(
                `svg.${colourOf(cluster, holder)}`,
                {
                    x: `${percent(start).toFixed(2)}%`,
                    width: `${(percent(end) - percent(start)).toFixed(2)}%`,
                },
                h("title", {}, `${holder} from ${clock(start, now)}`),
                h("rect", { width: "100%", height: "100%", rx: 4 }),
                h("text", { x: 7, y: "50%" }, holder),
            ),
        );
        const label = terms.length > 0 ? list(terms.map((term) => term.holder)) : "no known leader";
        return [
            h("span", {}, roleName(leader.role)),
            h("svg.lane", { role: "img", "aria-label": label }, bars),
        ];
    });
    return h("div.lanes", {}, rows, timeAxis(seconds));
}

/**
 * @param {ClusterEvent[]} events
 * @param {number} now
 */
function eventList(events, now) {
    if (events.length === 0) {
        return h("p.empty", {}, "No events since this server started.");
    }
    const items = events
        .slice(-EVENTS_SHOWN)
        .reverse()
        .map(({ time, type, message }) => {
            const tone = Object.hasOwn(TONES, type) && TONES[type];
            return h(
                "li",
                {},
                h("time", { datetime: time }, clock(Date.parse(time), now)),
                h(
                    "b.status",
                    {},
                    tone ? icon(tone) : h("i.dot"),
                    capitalized(type.replaceAll("-", " ")),
                ),
                h("span", {}, message),
            );
        });
    return h("ol.events", { tabindex: 0, "aria-label": "Events, newest first" }, items);
}
