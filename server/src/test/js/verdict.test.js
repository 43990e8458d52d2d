import assert from "node:assert/strict";
import test from "node:test";
import { snapshotOf } from "../../main/resources/io/trireme/deploy/console/model.js";
import {
    health,
    maintenance,
    warnings,
} from "../../main/resources/io/trireme/deploy/console/verdict.js";
import { healthyCluster } from "./cluster.js";

function answers(change, { millis = 0, failure = null } = {}) {
    const value = healthyCluster();
    change(value);
    const snapshot = snapshotOf({ value, time: 0, failure }, millis);
    return [health(snapshot), maintenance(snapshot)].map(
        ({ title, detail }) => `${title}: ${detail}`,
    );
}

function lose(cluster, ...names) {
    cluster.quorum.failuresTolerated = 0;
    for (const server of cluster.servers) {
        server.safeToStop = names.includes(server.name);
        server.reachable = !names.includes(server.name);
    }
}

test("a healthy cluster can lose any one server", () => {
    assert.deepEqual(
        answers(() => {}),
        [
            "Healthy: All 3 servers are ready. The cluster tolerates 1 server failure.",
            "Yes, any one: Then check here again before the next.",
        ],
    );
});

test("a server that is down does not count as one to take down", () => {
    assert.deepEqual(
        answers((cluster) => lose(cluster, "c")),
        [
            "Degraded: c is unreachable. The next server failure stops writes.",
            "No: Bring back c first.",
        ],
    );
});

test("a server that is not ready is the only one to take down", () => {
    const [, answer] = answers((cluster) => {
        lose(cluster, "c");
        Object.assign(cluster.servers[2], { reachable: true, ready: false });
    });
    assert.equal(answer, "Only c: The quorum needs the others.");
});

test("an election is not called a lost quorum", () => {
    const without = (...names) =>
        answers((cluster) => {
            lose(cluster, ...names);
            cluster.quorum.available = false;
        })[0];
    assert.match(without("c"), /^No leader: /);
    assert.match(without("b", "c"), /^No quorum: a reaches 1 of 3 voters and needs 2\./);
});

test("old data never says healthy or safe", () => {
    const unknown = "Unknown: Do not decide from old data.";
    assert.deepEqual(
        answers(() => {}, { millis: 3000 }),
        ["Connection lost: Everything below is 3 s old. The last state was: healthy.", unknown],
    );
    assert.equal(answers(() => {}, { failure: { status: 0, message: "no response" } })[1], unknown);
});

test("nodes that are not ready degrade the cluster", () => {
    const [answer] = answers((cluster) => Object.assign(cluster.nodes, { ready: 1 }));
    assert.equal(
        answer,
        "Degraded: 2 nodes are not ready. The cluster tolerates 1 server failure.",
    );
});

test("a voter that is far behind degrades the cluster", () => {
    const [answer] = answers((cluster) =>
        Object.assign(cluster.quorum, { healthy: 2, failuresTolerated: 0 }),
    );
    assert.equal(answer, "Degraded: 1 voter is catching up. The next server failure stops writes.");
});

test("components without a leader are named in plain words", () => {
    const [answer] = answers((cluster) => {
        cluster.leaders = ["store", "controller-manager"].map((role) => ({ role, leader: null }));
    });
    assert.match(
        answer,
        /^Degraded: The store has no leader\. The controller manager has no leader\./,
    );
});

test("an unhealthy server is named with its cause, even while it is ready", () => {
    const [answer] = answers((cluster) => {
        Object.assign(cluster.quorum, { healthy: 2, failuresTolerated: 0 });
        cluster.servers[2].unhealthy = "no disk sync has finished for 4 s";
    });
    assert.equal(
        answer,
        "Degraded: c: no disk sync has finished for 4 s. The next server failure stops writes.",
    );
});

test("a leader that gets no work done degrades the cluster", () => {
    const [answer] = answers((cluster) => {
        Object.assign(cluster.leaders.at(-1), { role: "scheduler", stalled: "cannot list pods" });
    });
    assert.match(answer, /^Degraded: The scheduler is stalled\./);
});

test("an error degrades the cluster, and a warning does not", () => {
    const answer = (severity) => answers((cluster) => (cluster.problems = [{ severity }]))[0];
    assert.match(answer("error"), /^Degraded: See the problem below/);
    assert.match(answer("warning"), /^Healthy/);
});

test("a warning names its runbook if the server sends its id", () => {
    const cluster = { ...healthyCluster(), warnings: ["no backups", "no vote"] };
    assert.deepEqual(warnings(cluster), ["No backups.", "No vote."]);

    cluster.problems = [{ id: "backups-off" }, { id: "learner" }];
    assert.deepEqual(warnings(cluster), [
        "No backups. Runbook: docs/runbooks/status.md#backups-off",
        "No vote. Runbook: docs/runbooks/status.md#learner",
    ]);
});
