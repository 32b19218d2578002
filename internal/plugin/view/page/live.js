"use strict";
// The server re-renders <main> whenever something changes. This script patches it in node by node, so that focus,
// selection and scrolling stay as they are. Without this script the page reloads itself.

const seen = document.getElementById("seen");
const lost = document.getElementById("lost");
let source;
let watchdog;
let pointed = null; // the pointer's position on the time axis, while it is over a plot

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

// Returns a function that focuses the same link or event again, wherever an update has moved it.
function rememberFocus() {
  const active = document.activeElement, anchor = active.closest("[id]");
  if (!anchor || active.id === "main") return () => {};
  const stops = (within) => (within ? [within, ...within.querySelectorAll("a, summary")] : []);
  const { id } = anchor, index = stops(anchor).indexOf(active);
  return () => stops(document.getElementById(id))[index]?.focus({ preventScroll: true });
}

function show(html) {
  const restoreFocus = rememberFocus();
  const next = new DOMParser().parseFromString(html, "text/html").querySelector("main");
  document.title = next.dataset.title;
  for (const { id } of document.querySelectorAll("details[open]")) next.querySelector(`#${id}`)?.setAttribute("open", "");
  update(document.querySelector("main"), next);
  showPointed();
  restoreFocus();
}

// All plots show the sample that is nearest to the pointer, so that they can be compared.
function showPointed() {
  const plots = document.querySelector(".plots");
  if (!plots) return;
  const places = plots.dataset.places.split("|");
  const distances = places.map((x) => Math.abs(x - pointed));
  const i = pointed === null ? places.length - 1 : distances.indexOf(Math.min(...distances));
  for (const cursor of plots.querySelectorAll(".cursor")) for (const end of ["x1", "x2"]) cursor.setAttribute(end, places[i]);
  for (const label of plots.querySelectorAll("[data-now]")) {
    const text = pointed === null ? label.dataset.now : (label.dataset.values ?? plots.dataset.times).split("|")[i];
    if (label.textContent !== text) label.textContent = text;
  }
}

function point(event) {
  const plot = event.target.closest(".plot svg"), box = plot?.getBoundingClientRect();
  if (!plot && pointed === null) return;
  pointed = plot && (plot.viewBox.baseVal.width * (event.clientX - box.left)) / box.width;
  showPointed();
}

// The next update puts the headline and the title back.
function showLost() {
  const { subject, lost: words } = document.body.dataset, headline = document.querySelector("h1");
  lost.textContent = `Not live: kubectl quorate ui has exited or is not responding. Last updated at ${seen.textContent}.`;
  document.title = `(!) ${subject}: ${words}`;
  headline.textContent = words;
  headline.className = "answer act";
}

// A tunnel that drops causes no error. The server's slowest reading takes 30 seconds.
function expectNews() {
  clearTimeout(watchdog);
  watchdog = setTimeout(() => { showLost(); listen(); }, 40000);
}

function listen() {
  source?.close();
  expectNews();
  source = new EventSource(document.body.dataset.events);
  source.addEventListener("main", (event) => show(event.data));
  source.addEventListener("seen", (event) => {
    seen.textContent = event.data;
    lost.textContent = "";
    expectNews();
    if (document.hidden) pause();
  });
  source.addEventListener("error", () => {
    showLost();
    if (source.readyState === EventSource.CLOSED) setTimeout(listen, 5000);
  });
}

// Browsers open few connections to one server, so a hidden tab closes its own and polls occasionally.
function pause() {
  source.close();
  clearTimeout(watchdog);
  const again = setTimeout(listen, 30000);
  document.addEventListener("visibilitychange", () => { clearTimeout(again); listen(); }, { once: true });
}

for (const type of ["pointermove", "pointerdown"]) document.body.addEventListener(type, point);
listen();
