// Views return plain trees, and patch() makes the document match them. Elements are reused, so
// focus, selection and scroll position survive an update. A string only ever becomes a text node.

/** @typedef {Record<string, string | number | boolean | null | undefined>} Attributes */
/** @typedef {{tag: string, attributes: Attributes, children: (Tree | string)[]}} Tree */
/** @typedef {Tree | string | number | false | null | undefined} Child */

const SVG = "http://www.w3.org/2000/svg";

/**
 * Describes an element. Attributes and children that are false, null or undefined are left out.
 * @param {string} selector a tag and its classes, such as "td.number"
 * @param {Attributes} attributes
 * @param {...(Child | Child[])} children
 * @returns {Tree}
 */
export function h(selector, attributes = {}, ...children) {
    const [tag = "", ...classes] = selector.split(".");
    return {
        tag,
        attributes: classes.length > 0 ? { ...attributes, class: classes.join(" ") } : attributes,
        // An absent child keeps its position, so that its siblings keep their elements.
        children: children.flat().map((child) => {
            if (child == null || child === false) {
                return "";
            }
            return typeof child === "object" ? child : String(child);
        }),
    };
}

/**
 * @param {Element} parent
 * @param {(Tree | string)[]} children
 */
export function patch(parent, children) {
    children.forEach((child, index) => {
        const old = parent.childNodes[index];
        const node = typeof child === "string" ? text(old, child) : element(old, child, parent);
        if (!old) {
            parent.append(node);
        } else if (node !== old) {
            old.replaceWith(node);
        }
    });
    while (parent.childNodes.length > children.length) {
        parent.lastChild?.remove();
    }
}

/**
 * @param {Node | undefined} old
 * @param {string} data
 */
function text(old, data) {
    if (!(old instanceof Text)) {
        return new Text(data);
    }
    if (old.data !== data) {
        old.data = data;
    }
    return old;
}

/**
 * @param {Node | undefined} old
 * @param {Tree} tree
 * @param {Element} parent
 */
function element(old, { tag, attributes, children }, parent) {
    const node =
        old instanceof Element && old.localName === tag
            ? old
            : document.createElementNS(tag === "svg" ? SVG : parent.namespaceURI, tag);
    const wanted = new Map(
        Object.entries(attributes)
            .filter(([, value]) => value != null && value !== false)
            .map(([name, value]) => [name, value === true ? "" : String(value)]),
    );
    for (const name of node.getAttributeNames().filter((one) => !wanted.has(one))) {
        node.removeAttribute(name);
    }
    for (const [name, value] of wanted) {
        if (node.getAttribute(name) !== value) {
            node.setAttribute(name, value);
        }
    }
    patch(node, children);
    return node;
}
