// A healthy cluster of three servers, for tests to change.

export const NOW = Date.parse("2030-01-01T12:00:00Z");

export function at(seconds) {
    return new Date(NOW + seconds * 1000).toISOString();
}

export function healthyCluster() {
    const server = (name, role) => ({
        name,
        apiUrl: `https://${name}.example:6443`,
        reachable: true,
        ageSeconds: 0.1,
        ready: true,
        role,
        voter: true,
        certificatesExpire: at(300 * 86400),
        safeToStop: true,
    });
    return {
        server: "a",
        time: at(0),
        quorum: {
            available: true,
            ageSeconds: 0.1,
            voters: 3,
            needed: 2,
            healthy: 3,
            failuresTolerated: 1,
        },
        servers: [server("a", "leader"), server("b", "follower"), server("c", "follower")],
        leaders: [
            {
                role: "store",
                leader: "a",
                server: "a",
                token: "4",
                since: at(-60),
                ageSeconds: 0,
                lapsed: false,
            },
        ],
        store: { usedBytes: 10, quotaBytes: 100, full: false },
        backup: { scheduled: false, last: null, server: null },
        nodes: { total: 3, ready: 3 },
        verdict: {
            health: "healthy",
            title: "Healthy",
            detail: "the cluster survives 1 server failure",
        },
        stop: { answer: "any", title: "Yes, any one", detail: "Then check here again." },
        problems: [],
        writes: { perSecond: 5, p50Millis: 2, p99Millis: 9 },
        level: { reached: 0, next: null, levels: [] },
    };
}
