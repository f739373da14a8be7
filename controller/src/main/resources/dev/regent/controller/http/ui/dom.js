// Builds elements from values. No code on the page parses markup, so text always stays text.

const SVG = 'http://www.w3.org/2000/svg';
const DRAWN = new Set(['svg', 'path', 'line', 'circle']);

/** Creates an element. False or absent attributes are omitted, and functions become listeners. */
export function el(tag, attributes = {}, ...children) {
  const node = DRAWN.has(tag) ? document.createElementNS(SVG, tag) : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') {
      node[`on${name}`] = value;
    } else if (name === 'style') {
      node.style.cssText = value; // As an attribute the page's own policy forbids it.
    } else if (value !== false && value !== null && value !== undefined) {
      node.setAttribute(name, value === true ? '' : value);
    }
  }
  node.append(...children.flat(Infinity).filter((child) => child !== null && child !== undefined && child !== false));
  return node;
}

/** Text in which each value is a node's name. Names are marked up, because a node may be called `a`. */
export function named(texts, ...names) {
  return texts.flatMap((text, place) => (place < names.length ? [text, el('b', { class: 'name' }, names[place] ?? '?')] : [text]));
}

/**
 * Updates the children of `parent` to match `wanted`, and reuses every element that it can. The focus, the
 * scroll position and a selection thus survive each update, and screen readers announce only changes.
 */
export function show(parent, ...wanted) {
  const nodes = wanted.flat(Infinity).filter((child) => child !== null && child !== undefined && child !== false)
    .map((child) => (typeof child === 'string' ? document.createTextNode(child) : child));
  nodes.forEach((next, place) => {
    const now = parent.childNodes[place];
    if (!now) {
      parent.append(next);
    } else if (now.nodeType !== next.nodeType || now.nodeName !== next.nodeName) {
      now.replaceWith(next);
    } else if (now.nodeType === Node.TEXT_NODE) {
      if (now.data !== next.data) now.data = next.data;
    } else {
      adopt(now, next);
    }
  });
  while (parent.childNodes.length > nodes.length) parent.lastChild.remove();
}

function adopt(now, next) {
  for (const { name } of [...now.attributes]) {
    // The user has opened this element.
    if (!next.hasAttribute(name) && name !== 'open') now.removeAttribute(name);
  }
  for (const { name, value } of next.attributes) {
    if (now.getAttribute(name) === value) continue;
    if (name === 'style') now.style.cssText = value;
    else now.setAttribute(name, value);
  }
  now.onclick = next.onclick;
  show(now, ...next.childNodes);
}
