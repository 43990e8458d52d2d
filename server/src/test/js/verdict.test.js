import assert from "node:assert/strict";
import test from "node:test";
import { initialState, snapshotOf } from "../../main/resources/io/trireme/server/console/model.js";
import { summary } from "../../main/resources/io/trireme/server/console/verdict.js";
import { healthyCluster } from "./cluster.js";

/** The summary's rows as text, with tones in brackets, code in braces and links in parentheses. */
function rows(fields, { millis = 0, failure = null } = {}) {
    const value = { ...healthyCluster(), ...fields };
    const tree = summary(initialState(true), snapshotOf({ value, time: 0, failure }, millis));
    return tree.children.map((row) => textOf(row).replace(/ +/g, " ").trim()).filter(Boolean);
}

function textOf(tree) {
    const inner = () => tree.children.map(textOf).join(" ");
    switch (tree.tag) {
        case undefined:
            return tree;
        case "h2":
            return "";
        case "svg":
            return `[${tree.attributes.class.replace("icon ", "")}]`;
        case "code":
            return `{${inner()}}`;
        case "a":
            return `(${tree.attributes.href})`;
        default:
            return inner();
    }
}

function problem(id, severity, message, command = "", machine = "") {
    return { id, severity, message, command, machine, runbook: `docs/runbooks/status.md#${id}` };
}

test("the answers are the server's, whatever the other facts suggest", () => {
    assert.deepEqual(
        rows({
            verdict: { health: "degraded", title: "Degraded", detail: "the store is full" },
            stop: { answer: "none", title: "No", detail: "Wait for the operation." },
        }),
        ["[warning] Degraded The store is full.", "[bad] No Wait for the operation."],
    );
});

test("without a quorum, each problem has its command and its runbook", () => {
    const shown = rows({
        quorum: { available: false },
        problems: [
            problem("no-quorum", "error", "no quorum; see `trireme logs`"),
            problem("server-down", "error", "b: refused", "systemctl start trireme-server", "b"),
        ],
    });
    assert.deepEqual(shown.slice(-2), [
        "[bad] no quorum; see {trireme logs} (/trireme/console/runbooks/status#no-quorum)",
        "[bad] b: refused (/trireme/console/runbooks/status#server-down) {systemctl start trireme-server} on b",
    ]);
});

test("an operation is shown once, also when it is a problem", () => {
    const operation = { active: true, text: "restart of c" };
    const paused = problem("operation-paused", "warning", "restart of c is paused");
    const mentions = (problems) => rows({ operation, problems }).filter((row) => /of c/.test(row));

    assert.deepEqual(mentions([]), ["[warning] Restart of c"]);
    assert.deepEqual(mentions([paused]), [
        "[warning] restart of c is paused (/trireme/console/runbooks/status#operation-paused)",
    ]);
});

test("old data never says healthy or safe", () => {
    const unknown = "[unknown] Unknown Do not decide from this page.";
    assert.deepEqual(rows({}, { millis: 3000 }).slice(0, 2), [
        "[unknown] Connection lost Everything below is 3 s old. The last state was: healthy.",
        unknown,
    ]);
    assert.equal(rows({}, { failure: { status: 0, message: "no response" } })[1], unknown);
});

test("a server that sends no verdict is not judged", () => {
    assert.deepEqual(rows({ verdict: undefined, stop: undefined, problems: [{ id: "learner" }] }), [
        "[unknown] Unknown a has not been upgraded yet. Run {trireme status} .",
        "[unknown] Unknown Do not decide from this page.",
    ]);
});

test("a trireme command names a local cluster's directory, and another program's does not", () => {
    const problems = ["trireme up", "kubectl get nodes"].map((command) => ({
        id: "a",
        severity: "error",
        message: "down",
        command,
        machine: "",
        runbook: "docs/runbooks/status.md#server-down",
    }));

    const shown = rows({ problems, commandOptions: "--dir /b" }).join(" ");

    assert.deepEqual(shown.match(/{.*?}/g), ["{trireme up --dir /b}", "{kubectl get nodes}"]);
});
