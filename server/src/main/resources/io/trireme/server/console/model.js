// The documents that servers send, and the page's state.

/**
 * @typedef {object} Server
 * @property {string} name
 * @property {string | null} apiUrl
 * @property {boolean | null} reachable
 * @property {number | null} ageSeconds
 * @property {boolean} ready
 * @property {string | null} reason
 * @property {string | null} [unhealthy] the cause
 * @property {string} role
 * @property {boolean} voter
 * @property {number | null} term
 * @property {number | null} index
 * @property {number | null} lag
 * @property {string | null} release
 * @property {string | null} certificatesExpire
 * @property {boolean} safeToStop
 * @property {string | null} stopReason
 */

/**
 * @typedef {object} Leader
 * @property {string} role
 * @property {string | null} leader
 * @property {string | null} server
 * @property {string | null} token
 * @property {string | null} since
 * @property {number | null} ageSeconds
 * @property {boolean} lapsed
 * @property {string | null} [stalled] the cause
 */

/**
 * @typedef {object} Problem
 * @property {string} id
 * @property {"error" | "warning"} severity
 * @property {string} message
 * @property {string} command the remedy; may be empty
 * @property {string} machine where to run the command; empty for anywhere
 * @property {string} runbook a path in the installation
 */

/** @typedef {"good" | "warning" | "bad" | "unknown"} Tone */

/**
 * @typedef {object} Cluster
 * @property {string} server
 * @property {string} time
 * @property {number | null} clusterVersion
 * @property {{available: boolean, ageSeconds: number | null, voters: number, needed: number,
 *   healthy: number, failuresTolerated: number}} quorum
 * @property {Server[]} servers
 * @property {Leader[]} leaders
 * @property {{health: string, title: string, detail: string}} [verdict] a server of 0.4.0 has none
 * @property {{answer: string, title: string, detail: string}} [stop] whether a server may be stopped
 * @property {Problem[]} problems
 * @property {string} [commandOptions] those with which a `trireme` command finds this cluster
 * @property {{ active: boolean, text: string } | null} [operation]
 * @property {{usedBytes: number | null, quotaBytes: number | null, full: boolean}} store
 * @property {{scheduled: boolean, last: string | null, server: string | null,
 *     offSite?: {enabled: boolean, last: string | null}}} backup
 * @property {{total: number | null, ready: number | null} | null} nodes
 * @property {Writes | null} writes
 * @property {{reached: number, next: string | null, note?: string | null,
 *   levels: {level: number, name: string, met: boolean, needs: string | null}[]}} level
 */

/** @typedef {{perSecond: number | null, p50Millis: number | null, p99Millis: number | null}} Writes */
/** @typedef {Writes & {time: number}} Sample */

/**
 * @typedef {object} ClusterEvent
 * @property {string} time
 * @property {string} type
 * @property {string | null} role
 * @property {string | null} to
 * @property {string} message
 */

/** @typedef {{name: string, status: string, roles: string, version: string, address: string}} NodeRow */

/**
 * @typedef {object} NodeObject
 * @property {{labels?: Record<string, string>}} metadata
 * @property {{taints?: {key: string, value?: string, effect: string}[]}} [spec]
 * @property {{conditions?: {type: string, status: string, message?: string}[]}} [status]
 */

/** @typedef {{status: number, message: string}} Failure The status is 0 without a response. */

/**
 * @template T
 * @typedef {object} Feed
 * @property {T | null} value kept after a failure
 * @property {number} time when the value was last known to be current, on the page's clock
 * @property {Failure | null} failure
 */

/**
 * @typedef {object} NodeLoss
 * @property {string} [summary] a server of 0.4.0 sends none
 * @property {boolean} [down]
 * @property {boolean} survives
 * @property {{servers: string[], voters: number, needed: number, remaining: number, survives: boolean}} quorum
 * @property {{namespace: string, name: string, endpoints: number}[]} services
 * @property {LostPod[]} pods
 * @property {{name: string, claim: string, reason: string}[]} volumes
 */

/**
 * @typedef {object} LostPod
 * @property {string} namespace
 * @property {string} name
 * @property {"unschedulable" | "stays" | "unknown" | "moves" | "ends"} outcome
 * @property {string} reason
 * @property {boolean} stopsWorkload
 */

/**
 * @typedef {object} OpenNode
 * @property {string} name
 * @property {Feed<NodeObject>} object
 * @property {Feed<NodeLoss>} loss
 */

/**
 * @typedef {object} State
 * @property {boolean} proxied whether `trireme console` serves the page
 * @property {{rejected: boolean} | null} login present while the page asks for a credential
 * @property {boolean} hasToken
 * @property {Feed<Cluster>} cluster
 * @property {Feed<ClusterEvent[]>} events
 * @property {Feed<Map<string, NodeRow>>} nodes
 * @property {Sample[]} samples
 * @property {number} timelineSeconds
 * @property {string} nodeFilter
 * @property {number} nodePage
 * @property {import("./history.js").HistoryState | null} history present while that view is shown
 * @property {OpenNode | null} openNode
 */

/**
 * A cluster document at the moment of rendering.
 * @typedef {object} Snapshot
 * @property {Cluster} cluster
 * @property {number} age seconds since it arrived
 * @property {boolean} stale
 * @property {number} now on the server's clock, which its timestamps are compared with
 */

/** A server sends a document every second. */
const STALE_SECONDS = 2.5;

export const SAMPLE_SECONDS_MAX = 300;

/** @returns {Feed<any>} */
export function emptyFeed() {
    return { value: null, time: 0, failure: null };
}

/**
 * @param {boolean} proxied
 * @returns {State}
 */
export function initialState(proxied) {
    return {
        proxied,
        login: null,
        hasToken: false,
        cluster: emptyFeed(),
        events: emptyFeed(),
        nodes: emptyFeed(),
        samples: [],
        timelineSeconds: 300,
        nodeFilter: "",
        nodePage: 0,
        openNode: null,
        history: null,
    };
}

/**
 * @param {Feed<Cluster>} feed
 * @param {number} time on the page's clock
 * @returns {Snapshot | null}
 */
export function snapshotOf({ value, time: arrived, failure }, time) {
    const age = (time - arrived) / 1000;
    return (
        value && {
            cluster: value,
            age,
            stale: failure !== null || age > STALE_SECONDS,
            now: Date.parse(value.time) + age * 1000,
        }
    );
}

/**
 * @param {Sample[]} samples
 * @param {Writes | null} writes
 * @param {number} time
 */
export function withSample(samples, writes, time) {
    const kept = samples.filter((sample) => time - sample.time <= SAMPLE_SECONDS_MAX * 1000);
    return writes ? [...kept, { ...writes, time }] : kept;
}

/** @param {Leader} leader */
export function isLeading(leader) {
    return Boolean(leader.leader) && !leader.lapsed;
}
