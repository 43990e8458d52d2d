import assert from "node:assert/strict";
import test from "node:test";
import {
    DEFAULT_FILTER,
    filterIn,
    fragmentOf,
    history,
    search,
    undeleteCommand,
} from "../../main/resources/io/trireme/server/console/history.js";

const time = "2030-01-01T00:00:00Z";

/** Searches with a fetch that responds by the query, and returns the view once all has loaded. */
async function searched(t, filter, respond) {
    t.mock.method(globalThis, "fetch", async (path) =>
        respond(new URLSearchParams(path.split("?")[1])),
    );
    let reads = filter.name ? 2 : 1;
    let resolve;
    const promise = new Promise((done) => (resolve = done));
    const state = search(
        { ...DEFAULT_FILTER, ...filter },
        { token: "", changed: () => --reads === 0 && resolve() },
    );
    await promise;
    return JSON.stringify(history(state, Date.parse(time)));
}

test("a deleted object shows its diff and the command that brings it back", async (t) => {
    const item = { resource: "cm", namespace: "a&b", name: "c", time, action: "deleted" };
    const page = await searched(t, { kind: "cm", namespace: "a&b", name: "c" }, (query) => {
        assert.equal(query.get("namespace"), "a&b");
        return Response.json(
            query.has("name")
                ? { versions: [{ ...item, revision: 7, manager: "", diff: "-k: v\n" }], omitted: 0 }
                : { archive: { since: time, gaps: [{ from: time, to: time }] }, items: [item] },
        );
    });
    assert.match(page, /It lacks.*trireme undelete cm c -n 'a&b'.*"removed"},"children":\["-k: v/);
});

test("status changes are counted, and asked for only with the checkbox", async (t) => {
    const respond = (query) =>
        Response.json(
            query.has("name")
                ? { versions: [], omitted: 0, statusOnly: query.get("all") === "true" ? 0 : 3 }
                : { archive: { since: time, gaps: [] }, items: [] },
        );
    const filter = { kind: "deploy", name: "web" };
    assert.match(await searched(t, filter, respond), /Left out: 3 system changes/);
    assert.doesNotMatch(await searched(t, { ...filter, all: true }, respond), /Left out/);
});

test("a rejection is shown in the server's words", async (t) => {
    const page = await searched(t, {}, () =>
        Response.json({ message: "no verb" }, { status: 403 }),
    );
    assert.match(page, /No verb/);
});

test("a name stays one argument of the command", () => {
    const command = (name) => undeleteCommand({ resource: "roles", namespace: "", name });
    assert.equal(command("a'; b"), "trireme undelete roles 'a'\\''; b'");
    assert.equal(command("--yes"), "trireme undelete roles/--yes");
});

test("a search survives in the URL, and a wrong period is the default", () => {
    const filter = { ...DEFAULT_FILTER, kind: "cm", name: "a&b #c", hours: 0, deleted: true };
    assert.deepEqual(filterIn(fragmentOf(filter)), filter);
    assert.equal(fragmentOf(DEFAULT_FILTER), "#history");
    assert.deepEqual(filterIn("#history?hours=x"), DEFAULT_FILTER);
    assert.equal(filterIn(""), null);
});
