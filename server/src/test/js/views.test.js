import assert from "node:assert/strict";
import test from "node:test";
import { axisTop, runsOf } from "../../main/resources/io/trireme/server/console/charts.js";
import { initialState } from "../../main/resources/io/trireme/server/console/model.js";
import { pageOfNodes } from "../../main/resources/io/trireme/server/console/nodes.js";
import { pageOf } from "../../main/resources/io/trireme/server/console/page.js";
import { termsOf } from "../../main/resources/io/trireme/server/console/timeline.js";
import { NOW, at, healthyCluster } from "./cluster.js";

const elected = (seconds, to) => ({ time: at(seconds), type: "election", role: "store", to });
const quorum = (seconds, change) => ({ time: at(seconds), type: `quorum-${change}`, role: null });

/** The terms of a store whose leader has been "a" for 60 s. */
function terms(...events) {
    return termsOf(events, healthyCluster().leaders[0], NOW).map(
        ({ holder, start, end }) => `${holder} ${(start - NOW) / 1000} ${(end - NOW) / 1000}`,
    );
}

test("a term ends with the next election", () => {
    assert.deepEqual(terms(elected(-90, "b"), elected(-60, "a")), ["b -90 -60", "a -60 0"]);
});

test("nobody leads without a quorum", () => {
    const outage = [quorum(-40, "lost"), quorum(-30, "restored")];
    assert.deepEqual(terms(elected(-60, "a"), ...outage), ["a -60 -40", "a -30 0"]);
    assert.deepEqual(terms(...outage), ["a -60 -40", "a -30 0"]);
    assert.deepEqual(terms(quorum(-40, "lost")), ["a -60 -40"]);
});

test("a chart is not drawn across a gap or an unknown value", () => {
    const samples = [
        [0, 1],
        [1000, 2],
        [5000, 3],
        [6000, null],
        [7000, 4],
    ];
    assert.deepEqual(
        runsOf(
            samples.map(([time, p99Millis]) => ({ time, p99Millis })),
            "p99Millis",
        ),
        [
            [
                [0, 1],
                [1000, 2],
            ],
            [[5000, 3]],
            [[7000, 4]],
        ],
    );
    assert.deepEqual([0, 3, 10, 61].map(axisTop), [1, 4, 10, 100]);
});

test("of 5,000 nodes, those that need attention come first", () => {
    const states = { 4000: "Unknown", 300: "Ready,SchedulingDisabled" };
    const all = Array.from({ length: 5000 }, (_, i) => ({
        name: `n${i}`,
        status: states[i] ?? "Ready",
    }));
    const names = (filter, page) => pageOfNodes(all, filter, page).rows.map((row) => row.node.name);

    assert.deepEqual(names("", 0), ["n4000", "n300", "n0", "n1", "n2", "n3", "n4", "n5"]);
    assert.deepEqual(names(" Cordoned ", 7), ["n300"]);
});

function rendered(change) {
    const state = initialState(false);
    state.cluster.value = healthyCluster();
    change(state);
    return JSON.stringify(pageOf(state, 10_000));
}

test("only https addresses become links", () => {
    const page = rendered(({ cluster }) => {
        cluster.value.servers[1].apiUrl = "javascript:alert(1)";
    });
    assert.deepEqual(page.match(/"href":"[^"]*"/g), [
        '"href":"https://c.example:6443/trireme/console/"',
    ]);
});

test("a missing right is named, and the other panels are shown", () => {
    const page = rendered((state) => {
        state.cluster = { value: null, time: 0, failure: { status: 403, message: "forbidden" } };
        state.nodes.value = new Map([["n1", { name: "n1", status: "Ready" }]]);
    });
    assert.match(page, /You need the right to get \/trireme\/v1\/cluster.*"n1"/);
});

const OUTAGE = {
    summary: "The loss of n1 would interrupt 1 Service.",
    survives: false,
    quorum: { servers: ["a"], voters: 3, needed: 2, remaining: 2, survives: true },
    services: [{ namespace: "shop", name: "web", endpoints: 2 }],
    pods: [{ namespace: "shop", name: "db-0", outcome: "stays", reason: "it waits" }],
    volumes: [],
};

/** The page with an open node, whose loss was read 4 s ago. */
function withLoss(value, failure = null, change = () => {}) {
    return rendered((state) => {
        state.cluster.time = 10_000;
        state.nodes.value = new Map([["n1", { name: "n1", status: "Ready" }]]);
        state.openNode = {
            name: "n1",
            object: { value: { metadata: {} }, time: 6000, failure: null },
            loss: { value, time: 6000, failure },
        };
        change(state);
    });
}

test("an open node shows what its loss would do, or the role that may see it", () => {
    const page = withLoss(OUTAGE);
    assert.match(
        page,
        /checked 4 s ago.*would interrupt.*It runs a\..*shop\/web: 2 endpoints.*shop\/db-0: it waits/,
    );
    assert.doesNotMatch(page, /Volumes left behind/);
    assert.match(withLoss(null, { status: 403, message: "" }), /ClusterRole trireme:console/);
});

test("the loss of a node that is down is shown as a fact", () => {
    const page = withLoss({ ...OUTAGE, down: true });
    assert.match(page, /This node is down.*Services that are down.*shop\/web/);
    assert.doesNotMatch(page, /If this node is lost/);
});

test("an old explanation is never green", () => {
    const harmless = { ...OUTAGE, survives: true, services: [], pods: [] };
    const loss = (page) => page.slice(page.indexOf("If this node"), page.indexOf("It runs a"));
    const withoutQuorum = ({ cluster }) => (cluster.value.quorum.available = false);

    assert.match(loss(withLoss(harmless)), /icon good/);
    assert.match(loss(withLoss(harmless, { status: 0 })), /As of 4 s ago.*icon unknown/);
    assert.match(loss(withLoss(harmless, null, withoutQuorum)), /As of .*icon unknown/);
});

test("the explanation of a server that is not upgraded yet shows its findings", () => {
    const page = withLoss({ ...OUTAGE, summary: undefined, down: undefined });

    assert.match(page, /If this node is lost.*Interrupted Services/);
});

test("the filter tells ready nodes from those that are not", () => {
    const all = [
        { name: "up", status: "Ready" },
        { name: "off", status: "NotReady,SchedulingDisabled" },
    ];
    const names = (filter) => pageOfNodes(all, filter, 0).rows.map((row) => row.node.name);

    assert.deepEqual(["ready", "not ready", "cordoned", "ff"].map(names), [
        ["up"],
        ["off"],
        ["off"],
        ["off"],
    ]);
});

test("an off-site archive does not add a seventh fact", () => {
    const page = rendered(({ cluster }) => {
        cluster.value.backup.offSite = { enabled: true, last: at(0) };
    });
    assert.equal(page.match(/"tag":"dt"/g).length, 6);
    assert.match(page, /changes off site 10 s ago/);
});

test("unknown values are not shown as null or NaN", () => {
    const page = rendered(({ cluster }) => {
        Object.assign(cluster.value, {
            nodes: null,
            writes: null,
            store: { usedBytes: null, quotaBytes: null },
        });
        Object.assign(cluster.value.quorum, { available: false, ageSeconds: null });
        Object.assign(cluster.value.servers[2], {
            reachable: false,
            ageSeconds: null,
            apiUrl: null,
        });
        Object.assign(cluster.value.leaders[0], {
            leader: null,
            server: null,
            token: null,
            since: null,
        });
    });
    assert.doesNotMatch(page, /NaN|undefined|[^:]null/);
});
