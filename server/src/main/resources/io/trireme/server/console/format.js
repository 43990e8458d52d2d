// Numbers and times as people read them. An unknown value is a dash.

export const UNKNOWN = "–";

const WHOLE = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const SMALL = new Intl.NumberFormat("en", { maximumFractionDigits: 1 });
const LIST = new Intl.ListFormat("en-GB");
const CLOCK = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });
const DAY = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });

/** @param {number | null | undefined} value */
export function number(value) {
    return value == null ? UNKNOWN : (value < 100 ? SMALL : WHOLE).format(value);
}

/**
 * @param {number} value
 * @param {string} noun in the singular
 */
export function count(value, noun) {
    return `${number(value)} ${noun}${value === 1 ? "" : "s"}`;
}

/** @param {string[]} names */
export function list(names) {
    return LIST.format(names);
}

/** @param {number} seconds */
export function duration(seconds) {
    const whole = Math.max(0, Math.floor(seconds));
    if (whole < 120) {
        return `${whole} s`;
    }
    if (whole < 2 * 3600) {
        return `${Math.floor(whole / 60)} min`;
    }
    return whole < 2 * 86400
        ? `${Math.floor(whole / 3600)} h`
        : `${Math.floor(whole / 86400)} days`;
}

/** @param {number | null} value */
export function bytes(value) {
    if (value == null) {
        return UNKNOWN;
    }
    const power = Math.min(4, Math.floor(Math.log2(Math.max(1, value)) / 10));
    return `${number(value / 1024 ** power)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

/**
 * The time of day in the browser's zone, after the date if that is not today's.
 * @param {number} time
 * @param {number} now
 */
export function clock(time, now) {
    if (!Number.isFinite(time)) {
        return UNKNOWN;
    }
    const day = DAY.format(time);
    return day === DAY.format(now) ? CLOCK.format(time) : `${day} ${CLOCK.format(time)}`;
}

/** @param {string} text */
export function capitalized(text) {
    return text.charAt(0).toUpperCase() + text.slice(1);
}

/** @param {string} role */
export function roleName(role) {
    return role === "store" ? "Store (Raft)" : capitalized(role.replaceAll("-", " "));
}
