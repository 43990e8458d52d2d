// The Markdown that the manual uses, as trees. The page's policy forbids parsing HTML.

import { h } from "./dom.js";

/** @import {Child, Tree} from "./dom.js" */

const ITEM = /^(-|\d+\.) /;
const INLINE = /`([^`]+)`|\*\*(.+?)\*\*|\*(\w[^*]*)\*|(!?)\[((?:`[^`]+`|[^[\]])+)\]\(([^)\s]+)\)/;

/** The directories of the manual that the console serves. */
const SERVED = /^(\.\.\/(concepts|getting-started|reference|runbooks|tasks)\/)?[a-z-]+\.md(#|$)/;

/**
 * The kinds of blocks. Each pattern matches a whole block at the start of the text.
 * @type {[RegExp, (match: RegExpExecArray) => Child][]}
 */
const BLOCKS = [
    [/^(\n|<!--.*-->)+/, () => null],
    [/^(#{1,6}) (.*)/, ([, marks = "", text = ""]) => heading(marks.length, text)],
    [/^```.*\n([^]*?)\n```/, ([, code]) => h("pre", { tabindex: 0 }, code)],
    [/^ {4}.*(\n+ {4}.*)*/, ([code]) => h("pre", { tabindex: 0 }, code.replace(/^ {4}/gm, ""))],
    [/^\|.*(\n\|.*)*/, ([rows]) => table(rows.split("\n"))],
    [/^- .*(\n+[- ] .*)*/, ([items]) => list("ul", items)],
    [/^\d+\. .*(\n+(\d+\.| ) .*)*/, ([items]) => list("ol", items)],
    [/^.+(\n(?!#+ |- |1\. |```|\|).+)*/, ([text]) => h("p", {}, inline(text))],
];

/**
 * @param {string} text
 * @returns {Child[]}
 */
export function markdown(text) {
    /** @type {Child[]} */
    const blocks = [];
    let rest = text;
    while (rest) {
        for (const [pattern, view] of BLOCKS) {
            const match = pattern.exec(rest);
            if (match) {
                blocks.push(view(match));
                rest = rest.slice(match[0].length);
                break;
            }
        }
    }
    return blocks.filter(Boolean);
}

/**
 * The id is the anchor that the manual's links use.
 * @param {number} level
 * @param {string} text
 */
function heading(level, text) {
    const id = text
        .toLowerCase()
        .replace(/[^\p{L}\p{N} _-]/gu, "")
        .replaceAll(" ", "-");
    return h(`h${level}`, { id }, inline(text));
}

/** @param {string[]} lines the head, its rule and the rows */
function table([head = "", , ...rows]) {
    const row = (/** @type {string} */ line, /** @type {string} */ tag) =>
        h(
            "tr",
            {},
            line
                .split(/(?<!\\)\|/)
                .slice(1, -1)
                .map((cell) => h(tag, {}, inline(cell.trim().replaceAll("\\|", "|")))),
        );
    const body = rows.map((line) => row(line, "td"));
    return h(
        "div.scroll",
        {},
        h("table", {}, h("thead", {}, row(head, "th")), h("tbody", {}, body)),
    );
}

/**
 * @param {"ul" | "ol"} tag
 * @param {string} text
 * @returns {Tree}
 */
function list(tag, text) {
    const items = text.split(/\n+(?=\S)/).map((item) => {
        const width = ITEM.exec(item)?.[0].length ?? 0;
        const indent = new RegExp(`\n {1,${width}}`, "g");
        return h("li", {}, markdown(item.slice(width).replace(indent, "\n")));
    });
    return h(tag, { start: tag === "ol" && parseInt(text) }, items);
}

/**
 * @param {string} text
 * @returns {Child[]}
 */
function inline(text) {
    const match = INLINE.exec(text);
    if (!match) {
        return [text];
    }
    const rest = text.slice(match.index + match[0].length);
    return [text.slice(0, match.index), span(match), ...inline(rest)];
}

/**
 * Images are left out, and a link to what the console does not serve is plain text.
 * @param {RegExpExecArray} match of INLINE
 * @returns {Child}
 */
function span([, code, strong, emphasis, image, label = "", target = ""]) {
    if (code) {
        return h("code", {}, code);
    }
    if (strong || emphasis) {
        return h(strong ? "strong" : "em", {}, inline(strong ?? emphasis ?? ""));
    }
    if (image) {
        return null;
    }
    if (SERVED.test(target)) {
        return h("a", { href: target.replace(".md", "") }, inline(label));
    }
    return /^(#|https:\/\/)/.test(target)
        ? h("a", { href: target }, inline(label))
        : h("span", {}, inline(label));
}
