// Connects the session, the views and the user's input. Every change ends in one render.

import { pageTime } from "./clock.js";
import { patch } from "./dom.js";
import { DEFAULT_FILTER, filterIn, filterOf, fragmentOf, openObject, search } from "./history.js";
import { emptyFeed, initialState } from "./model.js";
import { pageOf } from "./page.js";
import { Session } from "./session.js";

const TOKEN_KEY = "trireme-token";
const RENDER_DELAY_MILLIS = 40;

// Servers speak only HTTPS, and `trireme console` only HTTP.
const proxied = location.protocol === "http:";
const root = /** @type {HTMLElement} */ (document.getElementById("page"));

let state = initialState(proxied);
/** @type {Session | null} */
let session = null;
let renderPending = false;
const caller = { token: "", changed };

function render() {
    renderPending = false;
    const { title, children } = pageOf(state, pageTime());
    document.title = title;
    patch(root, children);
}

function changed() {
    if (!renderPending) {
        renderPending = true;
        setTimeout(render, RENDER_DELAY_MILLIS);
    }
}

/**
 * Reads or changes the tab's storage. Where the browser forbids that, a reload signs out.
 * @template T
 * @param {(storage: Storage) => T} action
 */
function stored(action) {
    try {
        return action(sessionStorage);
    } catch {
        return null;
    }
}

/** @param {string} token */
function signIn(token) {
    const hasToken = token !== "";
    caller.token = token;
    stored((storage) => storage.setItem(TOKEN_KEY, token));
    state = { ...initialState(proxied), hasToken };
    session = new Session(state, token, { changed, rejected: () => signOut(hasToken) });
    session.open();
    showView();
}

/** Shows the view that the URL names. */
function showView() {
    const filter = filterIn(location.hash);
    state.history = filter && session && search(filter, caller);
    render();
    // What the user has typed hides the values that the form was rendered with.
    document.querySelector("form")?.reset();
}

/** @param {string} fragment empty for the overview */
function navigate(fragment) {
    if (fragment !== location.hash) {
        history.pushState(null, "", fragment || location.pathname);
    }
    showView();
}

/** @param {boolean} rejected */
function signOut(rejected) {
    session?.close();
    session = null;
    caller.token = "";
    stored((storage) => storage.removeItem(TOKEN_KEY));
    state = { ...initialState(proxied), login: { rejected } };
    render();
    document.getElementById("token")?.focus();
}

/** @type {Record<string, (value: string) => void>} */
const actions = {
    "sign-out": () => signOut(false),
    history: () => navigate(state.history ? "" : fragmentOf(DEFAULT_FILTER)),
    "history-object": (index) => {
        const item = state.history?.list.value?.items[Number(index)];
        if (state.history && item) {
            openObject(state.history, item, caller);
        }
    },
    timeline: (seconds) => {
        state.timelineSeconds = Number(seconds);
    },
    "node-page": (page) => {
        state.nodePage = Number(page);
    },
    node: (name) => {
        state.openNode =
            state.openNode?.name === name ? null : { name, object: emptyFeed(), loss: emptyFeed() };
        session?.restartOpenNode();
    },
};

root.addEventListener("click", ({ target }) => {
    const button = target instanceof Element ? target.closest("button") : null;
    if (button?.name) {
        actions[button.name]?.(button.value);
        render();
    }
});

root.addEventListener("input", ({ target }) => {
    if (target instanceof HTMLInputElement && target.id === "node-filter") {
        Object.assign(state, { nodeFilter: target.value, nodePage: 0 });
        render();
    }
});

root.addEventListener("submit", (event) => {
    event.preventDefault();
    if (state.history && event.target instanceof HTMLFormElement) {
        navigate(fragmentOf(filterOf(new FormData(event.target))));
        return;
    }
    const field = /** @type {HTMLInputElement} */ (document.getElementById("token"));
    const token = field.value.trim().replace(/^Bearer\s+/i, "");
    field.value = "";
    // Anything else cannot be sent in a header.
    if (/^[!-~]+$/.test(token)) {
        signIn(token);
    } else {
        signOut(true);
    }
});

window.addEventListener("popstate", showView);

document.addEventListener("visibilitychange", () => {
    session?.restartDetails();
    render();
});

// Ages grow while nothing arrives.
setInterval(changed, 500);

const saved = stored((storage) => storage.getItem(TOKEN_KEY)) ?? "";
if (saved || proxied) {
    signIn(saved);
} else {
    signOut(false);
}
