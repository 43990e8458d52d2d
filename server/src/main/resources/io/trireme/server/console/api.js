// Requests to the page's own origin. The token travels in a header and nowhere else.

/** @import {Failure} from "./model.js" */

export class ApiError extends Error {
    /**
     * @param {number} status
     * @param {string} message
     */
    constructor(status, message) {
        super(message);
        this.status = status;
    }
}

/**
 * @param {unknown} error
 * @returns {Failure}
 */
export function failureOf(error) {
    if (error instanceof ApiError) {
        return { status: error.status, message: error.message };
    }
    const message = error instanceof SyntaxError ? "the response is not JSON" : "no response";
    return { status: 0, message };
}

/**
 * Reads a response of one JSON value per line, until it ends. An empty line yields null.
 * @param {string} path
 * @param {{token: string, signal: AbortSignal, silenceSeconds: number, accept?: string}} options
 * @returns {AsyncGenerator<any>}
 * @throws {ApiError} on an error status, or when nothing arrives for silenceSeconds
 */
export async function* read(path, { token, signal, silenceSeconds, accept = "application/json" }) {
    const request = new AbortController();
    const watchdog = () =>
        setTimeout(
            () => request.abort(new ApiError(0, `no response for ${silenceSeconds} s`)),
            silenceSeconds * 1000,
        );
    let timer = watchdog();
    try {
        const response = await fetch(path, {
            headers: { Accept: accept, ...(token ? { Authorization: `Bearer ${token}` } : {}) },
            signal: AbortSignal.any([signal, request.signal]),
            cache: "no-store",
            credentials: "omit",
            redirect: "error",
        });
        if (!response.ok || !response.body) {
            const status = await response.json().catch(() => null);
            throw new ApiError(response.status, status?.message ?? `status ${response.status}`);
        }
        const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
        let rest = "";
        for (let part = await reader.read(); !part.done; part = await reader.read()) {
            clearTimeout(timer);
            timer = watchdog();
            const lines = part.value.split("\n");
            lines[0] = rest + lines[0];
            rest = lines.pop() ?? "";
            for (const line of lines) {
                signal.throwIfAborted();
                yield line.trim() ? JSON.parse(line) : null;
            }
        }
        if (rest.trim()) {
            yield JSON.parse(rest);
        }
    } finally {
        clearTimeout(timer);
        request.abort();
    }
}
