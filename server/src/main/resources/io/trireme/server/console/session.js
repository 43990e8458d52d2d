import { ApiError, failureOf, read } from "./api.js";
import { pageTime } from "./clock.js";
import { withSample } from "./model.js";

/** @import {Cluster, ClusterEvent, Failure, Feed, NodeRow, State} from "./model.js" */
/** @typedef {{columnDefinitions: {name: string}[], rows?: {cells: unknown[]}[]}} Table */

const EVENTS_MAX = 500;
const RETRY_MILLIS = { first: 50, max: 2000, denied: 10_000 };

// An explanation of a node's loss takes the scheduler's time.
const POLL_MILLIS = 10_000;

// A table row is a hundredth of the size of a Node.
const TABLE = "application/json;as=Table;g=meta.k8s.io;v=v1";
// Servers indent a list for a browser, but read() needs it on one line.
const NODES = "/api/v1/nodes?pretty=false";
const NODE_ROWS = `${NODES}&includeObject=None`;

/** Keeps the state's feeds current with one credential. Each fails and retries by itself. */
export class Session {
    #state;
    #token;
    #listener;
    #all = new AbortController();
    #details = new AbortController();
    #openNode = new AbortController();

    /**
     * @param {State} state
     * @param {string} token empty if `trireme console` needs none
     * @param {{changed: () => void, rejected: () => void}} listener
     */
    constructor(state, token, listener) {
        this.#state = state;
        this.#token = token;
        this.#listener = listener;
    }

    open() {
        this.#follow(this.#state.cluster, this.#all.signal, (signal) => this.#watchCluster(signal));
        this.restartDetails();
    }

    close() {
        this.#all.abort();
    }

    /** A hidden tab watches only the cluster document: a browser has few connections per origin. */
    restartDetails() {
        const { events, nodes } = this.#state;
        this.#details.abort();
        this.#details = new AbortController();
        this.restartOpenNode();
        if (document.hidden) {
            for (const feed of [events, nodes]) {
                fail(feed, new ApiError(0, "paused while the tab was hidden"));
            }
            return;
        }
        const both = AbortSignal.any([this.#all.signal, this.#details.signal]);
        this.#follow(events, both, (signal) => this.#watchEvents(signal));
        this.#follow(nodes, both, (signal) => this.#watchNodes(signal));
    }

    /** Reads the opened node at once, and then regularly until another is opened. */
    restartOpenNode() {
        const open = this.#state.openNode;
        this.#openNode.abort();
        this.#openNode = new AbortController();
        if (!open || document.hidden) {
            return;
        }
        const both = AbortSignal.any([this.#all.signal, this.#openNode.signal]);
        const explain = `/trireme/v1/explain/nodes/${encodeURIComponent(open.name)}`;
        this.#follow(open.object, both, (signal) => this.#pollNode(open.name, signal));
        this.#follow(open.loss, both, (signal) => this.#poll(explain, signal));
    }

    /**
     * A field selector needs no other right than the list does.
     * @param {string} name
     * @param {AbortSignal} signal
     */
    async *#pollNode(name, signal) {
        const selector = encodeURIComponent(`metadata.name=${name}`);
        const path = `${NODES}&resourceVersion=0&fieldSelector=${selector}`;
        for await (const list of this.#poll(path, signal)) {
            if (!list.items?.length) {
                throw new ApiError(404, "the node was deleted");
            }
            yield list.items[0];
        }
    }

    /**
     * @param {string} path
     * @param {AbortSignal} signal
     */
    async *#poll(path, signal) {
        while (!signal.aborted) {
            for await (const value of this.#read(path, signal, 45)) {
                if (value) {
                    yield value;
                }
            }
            await sleep(POLL_MILLIS);
        }
    }

    /**
     * @param {string} path
     * @param {AbortSignal} signal
     * @param {number} silenceSeconds
     * @param {string} [accept]
     */
    #read(path, signal, silenceSeconds, accept) {
        return read(path, { token: this.#token, signal, silenceSeconds, accept });
    }

    /**
     * @template T
     * @param {Feed<T>} feed
     * @param {AbortSignal} signal
     * @param {(signal: AbortSignal) => AsyncGenerator<T>} watch
     */
    async #follow(feed, signal, watch) {
        let pause = RETRY_MILLIS.first;
        while (!signal.aborted) {
            const started = pageTime();
            try {
                for await (const value of watch(signal)) {
                    Object.assign(feed, { value, time: pageTime(), failure: null });
                    this.#listener.changed();
                }
                // Watches end normally. The next attempt shows whether anything is wrong.
            } catch (error) {
                if (signal.aborted) {
                    return;
                }
                fail(feed, error);
                if (feed.failure?.status === 401) {
                    this.#listener.rejected();
                    return;
                }
                this.#listener.changed();
            }
            const lasted = pageTime() - started > RETRY_MILLIS.max;
            pause = lasted ? RETRY_MILLIS.first : Math.min(2 * pause, RETRY_MILLIS.max);
            await sleep(isDenied(feed.failure) ? RETRY_MILLIS.denied : pause);
        }
    }

    /**
     * @param {AbortSignal} signal
     * @returns {AsyncGenerator<Cluster>}
     */
    async *#watchCluster(signal) {
        const state = this.#state;
        // Longer than `trireme console` takes to find another server.
        const silenceSeconds = state.proxied ? 15 : 5;
        let reconnected = state.cluster.value !== null;
        for await (const cluster of this.#read(
            "/trireme/v1/cluster?watch=true",
            signal,
            silenceSeconds,
        )) {
            if (!cluster) {
                continue;
            }
            if (reconnected) {
                // The other watches may still be waiting on a silent server.
                this.restartDetails();
                reconnected = false;
            }
            state.samples = withSample(state.samples, cluster.writes, pageTime());
            yield cluster;
        }
    }

    /**
     * Starts from the beginning each time, because each server has a history of its own.
     * @param {AbortSignal} signal
     * @returns {AsyncGenerator<ClusterEvent[]>}
     */
    async *#watchEvents(signal) {
        /** @type {ClusterEvent[]} */
        let events = [];
        for await (const event of this.#read("/trireme/v1/events?watch=true", signal, 20)) {
            if (event) {
                // An event that was copied from another server may arrive after a later one.
                events = [...events.slice(1 - EVENTS_MAX), event];
                events.sort((a, b) => Date.parse(a.time) - Date.parse(b.time));
            }
            yield events;
        }
    }

    /**
     * Lists from the server's cache, which needs no quorum, and watches from there.
     * @param {AbortSignal} signal
     * @returns {AsyncGenerator<Map<string, NodeRow>>}
     */
    async *#watchNodes(signal) {
        /** @type {Map<string, NodeRow>} */
        const nodes = new Map();
        let list;
        for await (const line of this.#read(`${NODE_ROWS}&resourceVersion=0`, signal, 20, TABLE)) {
            list = line ?? list;
        }
        rowsOf(list, list).forEach((row) => nodes.set(row.name, row));
        yield nodes;
        const version = encodeURIComponent(list.metadata.resourceVersion);
        const path = `${NODE_ROWS}&watch=true&allowWatchBookmarks=true&resourceVersion=${version}`;
        for await (const event of this.#read(path, signal, 150, TABLE)) {
            if (event?.type === "ERROR") {
                throw new ApiError(event.object.code, event.object.message);
            }
            for (const row of event && event.type !== "BOOKMARK"
                ? rowsOf(event.object, list)
                : []) {
                if (event.type === "DELETED") {
                    nodes.delete(row.name);
                } else {
                    nodes.set(row.name, row);
                }
                if (row.name === this.#state.openNode?.name) {
                    this.restartOpenNode();
                }
            }
            yield nodes;
        }
    }
}

/** @param {number} millis */
function sleep(millis) {
    return new Promise((resolve) => setTimeout(resolve, millis));
}

/**
 * Whether the data is forbidden or gone, so that its last value must not be shown.
 * @param {Failure | null} failure
 */
function isDenied(failure) {
    return failure?.status === 403 || failure?.status === 404;
}

/**
 * @param {Feed<unknown>} feed
 * @param {unknown} error
 */
function fail(feed, error) {
    feed.failure = failureOf(error);
    if (isDenied(feed.failure)) {
        feed.value = null;
    }
}

/**
 * @param {Table} table
 * @param {Table} list names the columns, which a watch event leaves out
 * @returns {NodeRow[]}
 */
function rowsOf(table, list) {
    const columns = list.columnDefinitions.map((column) => column.name.toLowerCase());
    return (table.rows ?? []).map(({ cells }) => {
        const cell = (/** @type {string} */ name) =>
            String(cells[columns.indexOf(name)] ?? "").replace(/^<none>$/, "");
        return {
            name: cell("name"),
            status: cell("status"),
            roles: cell("roles"),
            version: cell("version"),
            address: cell("internal-ip"),
        };
    });
}
