// The whole page as a function of the state.

import { charts } from "./charts.js";
import { facts, leaders, level, servers } from "./cluster.js";
import { h } from "./dom.js";
import { capitalized } from "./format.js";
import { history } from "./history.js";
import { snapshotOf } from "./model.js";
import { nodes } from "./nodes.js";
import { placeholder, status } from "./parts.js";
import { timeline } from "./timeline.js";
import { health, summary } from "./verdict.js";

/** @import {Snapshot, State} from "./model.js" */

/**
 * @param {State} state
 * @param {number} time on the page's clock
 */
export function pageOf(state, time) {
    if (state.login) {
        return {
            title: "Sign in · Trireme",
            children: [banner(state, null), login(state.proxied, state.login.rejected)],
        };
    }
    const snapshot = snapshotOf(state.cluster, time);
    if (state.history) {
        return {
            title: "History · Trireme",
            children: [
                banner(state, snapshot),
                history(state.history, Date.now(), snapshot?.cluster.commandOptions),
            ],
        };
    }
    const right = "get /trireme/v1/cluster";
    const main = h(
        snapshot?.stale ? "main.stale" : "main",
        {},
        snapshot
            ? summary(state, snapshot)
            : h("section.panel", { id: "verdict" }, placeholder(state.cluster.failure, right)),
        snapshot && facts(snapshot),
        snapshot && servers(snapshot),
        snapshot && leaders(snapshot),
        timeline(state, snapshot, time),
        snapshot && charts(state.samples, snapshot, time),
        nodes(state, snapshot, time),
        snapshot && level(snapshot),
    );
    return {
        title: snapshot ? `${health(snapshot).title} · Trireme` : "Trireme",
        children: [banner(state, snapshot), main, announcement(snapshot)],
    };
}

/**
 * @param {State} state
 * @param {Snapshot | null} snapshot
 */
function banner(state, snapshot) {
    return h(
        "header.banner",
        {},
        h(
            "h1.brand",
            {},
            h("img", { src: "icon.svg", alt: "" }),
            "Trireme",
            h("span", {}, "Console"),
        ),
        snapshot &&
            h(
                "p",
                { id: "connection" },
                snapshot.stale
                    ? status("unknown", "Reconnecting…")
                    : status("good", `Live from ${snapshot.cluster.server}`),
            ),
        !state.login &&
            h(
                "button",
                { type: "button", name: "history" },
                state.history ? "Overview" : "History",
            ),
        state.hasToken && h("button", { type: "button", name: "sign-out" }, "Sign out"),
    );
}

/**
 * For screen readers. It has no ages, so that it is read out only when the state changes.
 * @param {Snapshot | null} snapshot
 */
function announcement(snapshot) {
    const leader = snapshot?.cluster.servers.find((server) => server.role === "leader");
    return h(
        "p.visually-hidden",
        { role: "status" },
        snapshot && `${health(snapshot).title}.`,
        leader && !snapshot?.stale && ` The Raft leader is ${leader.name}.`,
    );
}

/**
 * The field has no name, so that no submission can put the token into a URL.
 * @param {boolean} proxied
 * @param {boolean} rejected
 */
function login(proxied, rejected) {
    const credential = proxied ? "access code" : "bearer token";
    const help = proxied
        ? ["Enter the code that ", h("code", {}, "trireme console"), " printed in its terminal."]
        : [
              "Use a token with the ClusterRole ",
              h("code", {}, "trireme:console"),
              ". It stays in this tab. With a kubeconfig, run ",
              h("code", {}, "trireme console"),
              " instead.",
          ];
    return h(
        "main.login",
        {},
        h(
            "form.panel",
            { method: "post" },
            h("h2", {}, "Sign in"),
            h("p", { id: "token-help" }, help),
            h("label", { for: "token" }, capitalized(credential)),
            h("input", {
                id: "token",
                type: "password",
                autocomplete: "off",
                required: true,
                "aria-describedby": "token-help",
                "aria-invalid": String(rejected),
            }),
            h(
                "p",
                { role: "alert" },
                rejected && status("bad", `The ${credential} is wrong or has expired.`),
            ),
            h("button.primary", { type: "submit" }, "Sign in"),
        ),
    );
}
