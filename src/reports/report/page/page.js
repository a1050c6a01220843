// SPDX-License-Identifier: Apache-2.0
//
// Draws the figures, shows numbers under the pointer, lets keys hide their lines. Texts of
// the data reach the page through textContent only.
(() => {
  "use strict";
  const all = JSON.parse(document.getElementById("figures").textContent);
  const hover = document.getElementById("hover");

  // Vega's own value is the tip as one string; its rows are still in the datum. What a key hides is
  // not in it either.
  function showTip(hidden, event, item, text) {
    hover.hidden = !text;
    if (!text) return;
    const table = document.createElement("table");
    for (const row of item.datum.tip.filter(([name]) => !hidden.includes(name))) {
      const line = table.insertRow();
      for (const value of row) line.insertCell().textContent = value;
    }
    hover.replaceChildren(table);
    const { width, height } = hover.getBoundingClientRect();
    const left = event.clientX + 16 + width > innerWidth ? event.clientX - 16 - width
                                                         : event.clientX + 16;
    const top = event.clientY + 16 + height > innerHeight ? event.clientY - 16 - height
                                                          : event.clientY + 16;
    hover.style.left = `${Math.max(4, left)}px`;
    hover.style.top = `${Math.max(4, top)}px`;
  }

  // Inside a closed <details> nothing has a width; the column's is what it will get.
  function widthOf(chart) {
    return Math.floor(chart.clientWidth || document.querySelector("main").clientWidth);
  }

  async function draw(chart) {
    const figure = all[chart.dataset.figure];
    const width = widthOf(chart);
    if (chart.view && chart.drawn === width) return;
    chart.drawn = width;
    const hidden = chart.view ? chart.view.signal("hidden") : [];
    chart.view?.finalize();
    const spec = figures.compile(figures.spec(figure, width));
    chart.view = new vega.View(vega.parse(spec), { renderer: "svg", container: chart, hover: true });
    chart.view.tooltip((_, ...what) => showTip(chart.view.signal("hidden"), ...what))
      .signal("hidden", hidden);
    await chart.view.runAsync();
    chart.dataset.state = "drawn";
  }

  function addKeys(chart) {
    const figure = all[chart.dataset.figure];
    const keys = figures.keys(figure);
    if (keys.length < 2) return;
    const row = document.createElement("div");
    row.className = figures.isNamed(figure) ? "keys numbered" : "keys";
    for (const key of keys) {
      const button = document.createElement("button");
      button.type = "button";
      button.textContent = key.label;
      button.style.setProperty("--key", key.colour);
      button.setAttribute("aria-pressed", "true");
      button.addEventListener("click", () => {
        const hidden = chart.view.signal("hidden");
        const off = hidden.includes(key.label);
        button.setAttribute("aria-pressed", String(off));
        chart.view.signal("hidden", off ? hidden.filter((label) => label !== key.label)
                                        : [...hidden, key.label]).runAsync();
      });
      row.append(button);
    }
    // A timeline's keys are those of its last panels.
    if (figure.kind === "timeline") chart.after(row);
    else chart.previousElementSibling.append(row);
  }

  async function drawAll(charts) {
    for (const chart of charts) {
      await new Promise((next) => setTimeout(next)); // a long report can be read meanwhile
      try {
        await draw(chart);
      } catch (error) {
        chart.dataset.state = "failed";
        chart.textContent = "This chart could not be drawn; its numbers are in the tables.";
        console.error(error);
      }
    }
  }

  // What a cell sorts by: a number in its smallest unit, or else its text.
  const kUnits = { µs: 1, ms: 1e3, s: 1e6 };
  function keyOf(cell) {
    const number = cell.textContent.replaceAll(",", "").match(/^[<≥]?\s*(-?[\d.]+)\s*(µs|ms|s\b)?/);
    return number ? Number(number[1]) * (kUnits[number[2]] ?? 1) : cell.textContent;
  }

  function addSorting(table) {
    const body = table.tBodies[0];
    if (body.rows.length < 3 || body.querySelector("td[colspan]")) return;
    [...table.tHead.rows[0].cells].forEach((head, column) => {
      const button = document.createElement("button");
      button.type = "button";
      button.append(...head.childNodes);
      head.append(button);
      button.addEventListener("click", () => {
        const up = head.ariaSort === "descending" ||
                   (head.ariaSort === null && !head.classList.contains("number"));
        for (const each of table.tHead.rows[0].cells) each.ariaSort = null;
        head.ariaSort = up ? "ascending" : "descending";
        const rows = [...body.rows].map((row) => ({ row, key: keyOf(row.cells[column]) }));
        rows.sort(({ key: a }, { key: b }) => (up ? 1 : -1) * (
          typeof a === typeof b ? (a < b ? -1 : a > b ? 1 : 0) : typeof a === "number" ? 1 : -1));
        body.append(...rows.map(({ row }) => row));
      });
    });
  }

  // A narrow page shows each row as a list, where each cell needs the title of its column, and two
  // short ones stand side by side.
  const kShort = 20;
  function addTitles(table) {
    const titles = [...table.tHead.rows[0].cells].map((head) => head.textContent);
    for (const row of table.tBodies[0].rows) {
      [...row.cells].forEach((cell, i) => {
        cell.dataset.title = titles[i];
        cell.classList.toggle("long", titles[i].length + cell.textContent.length > kShort);
      });
    }
  }

  // A drawn chart takes megabytes, and a comparison can have a thousand runs. So only this many
  // charts in closed folds are drawn in advance, for printing, and the others once they are seen.
  const kFoldedMax = 50;

  async function start() {
    const tables = document.querySelectorAll("main table");
    tables.forEach(addTitles);
    tables.forEach(addSorting);
    await document.fonts.ready; // labels are placed by their measured width
    for (const line of document.querySelectorAll(".log .focus")) {
      line.parentElement.scrollTop = line.offsetTop - line.parentElement.clientHeight / 4;
    }
    const charts = [...document.querySelectorAll(".chart")];
    charts.forEach(addKeys);
    const deferred = new Set([...document.querySelectorAll("details:not([open]) .chart")].slice(kFoldedMax));
    const viewport = new IntersectionObserver((entries) => {
      const seen = entries.filter((entry) => entry.isIntersecting).map((entry) => entry.target);
      seen.forEach((chart) => deferred.delete(chart));
      drawAll(seen);
    });
    deferred.forEach((chart) => viewport.observe(chart));
    const drawDue = () => drawAll(charts.filter((chart) => !deferred.has(chart)));
    await drawDue();
    let timer = 0;
    new ResizeObserver(() => {
      clearTimeout(timer);
      timer = setTimeout(drawDue, 120);
    }).observe(document.querySelector("main"));
    document.addEventListener("toggle", drawDue, true);
    document.documentElement.dataset.state = "drawn";
  }

  // On paper nothing can be opened.
  let opened = [];
  addEventListener("beforeprint", () => {
    const undrawn = [...document.querySelectorAll(".chart:not([data-state])")].map((chart) => chart.closest("details"));
    opened = [...document.querySelectorAll("details:not([open])")].filter((each) => !undrawn.includes(each));
    opened.forEach((each) => (each.open = true));
  });
  addEventListener("afterprint", () => opened.forEach((each) => (each.open = false)));
  addEventListener("scroll", () => (hover.hidden = true), { passive: true });
  start();
})();
