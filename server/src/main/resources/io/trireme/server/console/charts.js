// Write rate and latency since the page was opened.

import { h } from "./dom.js";
import { UNKNOWN, duration, number } from "./format.js";
import { SAMPLE_SECONDS_MAX } from "./model.js";
import { panel, staleBadge } from "./parts.js";

/** @import {Sample, Snapshot, Writes} from "./model.js" */
/** @typedef {{field: keyof Writes, name: string, unit: string}} Series */

/** Samples further apart are not joined: nothing is known about the time between them. */
const GAP_MILLIS = 2500;

/**
 * @param {Sample[]} samples
 * @param {Snapshot} snapshot
 * @param {number} time
 */
export function charts(samples, snapshot, time) {
    const collected = (time - (samples[0]?.time ?? time)) / 1000;
    const seconds = [60, 120].find((span) => collected <= span) ?? SAMPLE_SECONDS_MAX;
    const frame = {
        samples,
        time,
        seconds,
        current: snapshot.stale ? null : snapshot.cluster.writes,
    };
    return panel(
        "writes",
        "Writes",
        staleBadge(snapshot),
        chart("Rate", [{ field: "perSecond", name: "", unit: "per second" }], frame),
        chart(
            "Latency",
            [
                { field: "p50Millis", name: "p50", unit: "ms" },
                { field: "p99Millis", name: "p99", unit: "ms" },
            ],
            frame,
        ),
    );
}

/**
 * @param {string} title
 * @param {Series[]} series
 * @param {{samples: Sample[], time: number, seconds: number, current: Writes | null}} frame
 */
function chart(title, series, { samples, time, seconds, current }) {
    const peak = Math.max(
        0,
        ...series.flatMap(({ field }) => samples.map((one) => one[field] ?? 0)),
    );
    const top = axisTop(peak);
    const x = (/** @type {number} */ at) => (100 - (time - at) / (seconds * 10)).toFixed(2);
    const y = (/** @type {number} */ value) => (100 - (100 * value) / top).toFixed(2);
    const paths = series.flatMap(({ field }, index) => {
        const lines = runsOf(samples, field).map((run) => ({
            points: run.map(([at, value]) => `${x(at)},${y(value)}`).join(" "),
            base: `V100H${x(run[0]?.[0] ?? time)}z`,
        }));
        return [
            index === 0 &&
                h("path.area", { d: lines.map((one) => `M${one.points}${one.base}`).join("") }),
            h(`path.line.series-${index}`, { d: lines.map((one) => `M${one.points}h0`).join("") }),
        ];
    });
    const legend = series.map(({ field, name, unit }, index) =>
        h(
            name ? `span.key.series-${index}` : "span",
            {},
            name && `${name} `,
            h("strong", {}, current ? number(current[field]) : UNKNOWN),
            ` ${unit}`,
        ),
    );
    const summary = `${title} over ${duration(seconds)}; the peak was ${number(peak)} ${series[0]?.unit}`;
    return h(
        "figure.chart",
        {},
        h("figcaption", {}, h("h3", {}, title), legend),
        h(
            "div.scale",
            { "aria-hidden": "true" },
            [top, top / 2, 0].map((one) => h("span", {}, number(one))),
        ),
        h(
            "svg",
            {
                viewBox: "0 0 100 100",
                preserveAspectRatio: "none",
                role: "img",
                "aria-label": summary,
            },
            h("path.grid", { d: "M0 0H100M0 50H100M0 100H100" }),
            paths,
        ),
        timeAxis(seconds),
    );
}

/** @param {number} seconds */
export function timeAxis(seconds) {
    return h(
        "div.axis",
        { "aria-hidden": "true" },
        h("span", {}, `${duration(seconds)} ago`),
        h("span", {}, "now"),
    );
}

/**
 * The lowest round number that is not below the peak.
 * @param {number} peak
 */
export function axisTop(peak) {
    const power = 10 ** Math.floor(Math.log10(Math.max(1, peak)));
    return power * ([1, 2, 4, 6].find((factor) => factor * power >= peak) ?? 10);
}

/**
 * Splits a series at each gap and each unknown value.
 * @param {Sample[]} samples
 * @param {keyof Writes} field
 */
export function runsOf(samples, field) {
    /** @type {[time: number, value: number][][]} */
    const runs = [];
    let last = -Infinity;
    for (const { time, [field]: value } of samples) {
        if (value != null) {
            if (time - last > GAP_MILLIS) {
                runs.push([]);
            }
            runs.at(-1)?.push([time, value]);
        }
        last = value == null ? -Infinity : time;
    }
    return runs;
}
