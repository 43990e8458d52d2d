import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import test from "node:test";
import { markdown } from "../../main/resources/io/trireme/server/console/markdown.js";

const DOCS = new URL("../../../../docs/", import.meta.url);

/** The pages that the build copies for the console, by their paths. */
const pages = new Map(
    [
        ...readFileSync(new URL("../../../pom.xml", import.meta.url), "utf8").matchAll(
            /<include>([a-z-]+)\/\*\.md</g,
        ),
    ].flatMap(([, directory]) =>
        readdirSync(new URL(directory, DOCS)).map((file) => {
            const text = readFileSync(new URL(`${directory}/${file}`, DOCS), "utf8");
            return [`/${directory}/${file.replace(".md", "")}`, markdown(text)];
        }),
    ),
);

function elements(trees) {
    return trees.filter((tree) => tree.tag).flatMap((tree) => [tree, ...elements(tree.children)]);
}

function html(trees) {
    const attributes = (tree) =>
        Object.entries(tree.attributes).map(([name, value]) => (value ? ` ${name}=${value}` : ""));
    return trees
        .map((tree) =>
            tree.tag ? `<${tree.tag}${attributes(tree).join("")}>${html(tree.children)}</>` : tree,
        )
        .join("");
}

test("a list holds paragraphs and commands", () => {
    assert.equal(
        html(markdown("### A `b`, c\n\n2. **Run** `*x*`:\n\n       a\n         b\n\n3. *Wait*\n")),
        "<h3 id=a-b-c>A <code>b</>, c</><ol start=2><li><p><strong>Run</> <code>*x*</>:</>" +
            "<pre>a\n  b</></><li><p><em>Wait</></></></>",
    );
});

test("a cell can hold a bar", () => {
    assert.match(html(markdown("| a |\n|---|\n| `b\\|c` |")), /<th>a<\/>.*<td><code>b\|c</);
});

test("only served pages, anchors and https addresses become links", () => {
    assert.equal(
        html(markdown("[a](../tasks/b.md#c) [d](../../README.md) [e](javascript:f) [g](#h)")),
        "<p><a href=../tasks/b#c>a</> <span>d</> <span>e</> <a href=#h>g</></>",
    );
});

test("no page of the manual shows Markdown's marks", () => {
    assert.ok(pages.has("/runbooks/status"));
    for (const [path, page] of pages) {
        const prose = elements(page)
            .filter(({ tag }) => tag !== "pre" && tag !== "code")
            .flatMap(({ children }) => children.filter((child) => !child.tag));
        assert.deepEqual(
            prose.filter((text) => /`|\*\*|\]\(|\n *(- |#|\||>)|^#|<!--/.test(text)),
            [],
            path,
        );
    }
});

test("every link of the manual leads to a page and a heading that the console serves", () => {
    for (const [path, page] of pages) {
        for (const { attributes } of elements(page).filter(({ tag }) => tag === "a")) {
            const { protocol, pathname, hash } = new URL(attributes.href, `file://${path}`);
            const headings = elements(pages.get(pathname) ?? []).filter(({ tag }) =>
                /h\d/.test(tag),
            );
            assert.ok(
                protocol === "https:" ||
                    headings.some((one) => !hash || `#${one.attributes.id}` === hash),
                `${path}: ${attributes.href}`,
            );
        }
    }
});
