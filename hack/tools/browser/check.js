// Finds what a person would complain about: text that is cut off, lies on other text, or can hardly be read.
(() => {
  const complaints = [];
  const page = document.documentElement;
  if (page.scrollWidth > innerWidth) complaints.push(`the page is ${page.scrollWidth} pixels wide, the window ${innerWidth}`);

  const colour = (text) => {
    const [r, g, b, alpha = 1] = text.match(/[\d.]+/g).map(Number);
    return { alpha, light: [r, g, b].map((c) => c / 255).map((c) => (c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4))
      .reduce((sum, c, i) => sum + c * [0.2126, 0.7152, 0.0722][i], 0) };
  };
  const behind = (element) => {
    for (let e = element; e; e = e.parentElement) {
      const found = colour(getComputedStyle(e).backgroundColor);
      if (found.alpha > 0) return found.light;
    }
    return 1;
  };

  const boxes = [];
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const text = texts.currentNode, parent = text.parentElement;
    if (!text.data.trim() || parent.closest(".unseen, .skip, noscript")) continue;
    if (parent.closest("details:not([open])") && !parent.closest("summary")) continue; // it has a box, but is not drawn
    const name = text.data.trim().slice(0, 40);
    const [a, b] = [colour(getComputedStyle(parent).color).light, behind(parent)].sort((x, y) => y - x);
    if ((a + 0.05) / (b + 0.05) < 4.5) complaints.push(`"${name}" has a contrast of ${((a + 0.05) / (b + 0.05)).toFixed(1)}`);
    const range = document.createRange();
    range.selectNodeContents(text);
    // Long messages in the list of clusters are shortened on purpose.
    const end = parent.closest(".rows .message")?.getBoundingClientRect().bottom ?? Infinity;
    for (const r of range.getClientRects()) {
      if (r.top + 1 >= end || r.width === 0) continue;
      if (r.right > innerWidth + 1 || r.left < -1) complaints.push(`"${name}" is cut off`);
      boxes.push({ text, name, r });
    }
  }
  boxes.sort((x, y) => x.r.top - y.r.top);
  boxes.forEach((x, i) => {
    for (let j = i + 1; j < boxes.length && boxes[j].r.top < x.r.bottom - 4; j++) {
      const y = boxes[j];
      if (x.text === y.text) continue; // where a text is shortened, its last line has two boxes
      if (Math.min(x.r.right, y.r.right) - Math.max(x.r.left, y.r.left) > 1 && Math.min(x.r.bottom, y.r.bottom) - y.r.top > 4)
        complaints.push(`"${x.name}" and "${y.name}" lie on one another`);
    }
  });
  return complaints.slice(0, 10);
})();
