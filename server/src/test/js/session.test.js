import assert from "node:assert/strict";
import test from "node:test";
import { emptyFeed, initialState } from "../../main/resources/io/trireme/server/console/model.js";
import { Session } from "../../main/resources/io/trireme/server/console/session.js";

globalThis.document = { hidden: false };

/** Opens a node. `next` lets time pass until a condition holds. */
function openNode(t, server) {
    t.mock.timers.enable({ apis: ["setTimeout"] });
    t.mock.method(globalThis, "fetch", async (path) =>
        Response.json(path.includes("/explain/") ? server.loss : { items: server.nodes }),
    );
    const open = { name: "n1", object: emptyFeed(), loss: emptyFeed() };
    const session = new Session({ ...initialState(true), openNode: open }, "", { changed() {} });
    t.after(() => session.close());
    session.restartOpenNode();
    const next = async (condition) => {
        for (let second = 0; second < 600 && !condition(); second++) {
            await new Promise(setImmediate);
            t.mock.timers.tick(1000);
        }
        assert.ok(condition(), JSON.stringify(open));
    };
    return { open, next };
}

test("the loss of an open node is read again", async (t) => {
    const server = { nodes: [{}], loss: { down: true } };
    const { open, next } = openNode(t, server);
    await next(() => open.loss.value?.down === true);

    server.loss = { down: false };

    await next(() => open.loss.value.down === false);
});

test("a deleted node loses its details", async (t) => {
    const server = { nodes: [{}], loss: {} };
    const { open, next } = openNode(t, server);
    await next(() => open.object.value !== null);

    server.nodes = [];

    await next(() => open.object.value === null);
    assert.equal(open.object.failure.message, "the node was deleted");
});
