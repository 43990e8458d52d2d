// Shows the page of the manual that the address names.

import { h, patch } from "./dom.js";
import { markdown } from "./markdown.js";

const root = /** @type {HTMLElement} */ (document.querySelector("article"));

try {
    const response = await fetch(`${location.pathname}.md`);
    if (!response.ok) {
        throw new Error(`status ${response.status}`);
    }
    patch(root, h("article", {}, markdown(await response.text())).children);
    document.title = `${root.querySelector("h1")?.textContent} · Trireme`;
    if (location.hash) {
        // The browser looked for the anchor before the page had its text.
        location.replace(location.hash);
    }
} catch (error) {
    patch(root, [
        h("p", {}, `Cannot load this page (${error}). Reload it, or try another server.`),
    ]);
}
