"use strict";
// The server re-renders <main> whenever something changes. This script patches it in node by node, so that focus,
// selection and scrolling stay as they are. Without this script the page reloads itself.

const seen = document.getElementById("seen");
const lost = document.getElementById("lost");
let source;

function update(was, is) {
  if (was.isEqualNode(is)) return;
  const alike = was.nodeName === is.nodeName && was.childNodes.length === is.childNodes.length;
  if (!alike || was.nodeType !== Node.ELEMENT_NODE) {
    was.replaceWith(is);
    return;
  }
  for (const { name } of [...was.attributes]) if (!is.hasAttribute(name)) was.removeAttribute(name);
  for (const { name, value } of is.attributes) was.setAttribute(name, value);
  const children = [...is.childNodes];
  [...was.childNodes].forEach((child, i) => update(child, children[i]));
}

function show(html) {
  const focused = document.activeElement.id;
  const next = new DOMParser().parseFromString(html, "text/html").querySelector("main");
  document.title = next.dataset.title;
  update(document.querySelector("main"), next);
  if (focused && document.activeElement.id !== focused) document.getElementById(focused)?.focus({ preventScroll: true });
}

function listen() {
  source?.close();
  source = new EventSource(document.body.dataset.events);
  source.addEventListener("main", (event) => show(event.data));
  source.addEventListener("seen", (event) => {
    seen.textContent = event.data;
    lost.textContent = "";
    if (document.hidden) pause();
  });
  source.addEventListener("error", () => {
    lost.textContent = `Not live: kubectl quorate ui has exited or is not responding. Last updated at ${seen.textContent}.`;
    if (source.readyState === EventSource.CLOSED) setTimeout(listen, 5000);
  });
}

// Browsers open few connections to one server, so a hidden tab closes its own and polls occasionally.
function pause() {
  source.close();
  const again = setTimeout(listen, 30000);
  document.addEventListener("visibilitychange", () => { clearTimeout(again); listen(); }, { once: true });
}

listen();
